"""Probes of Cloud Storage, through its JSON API."""

import pytest
import requests

from sinkproof.probes.resources import name_of
from sinkproof.probes.target import CALL_SECONDS

CHUNK = 256 * 1024


@pytest.fixture(scope="module")
def bucket(target):
    return target.storage.create_bucket(name_of(target, "bucket"))


def put(bucket, name, text="x", **conditions):
    blob = bucket.blob(name)
    blob.upload_from_string(text, retry=None, **conditions)
    return blob


def get(bucket, name):
    return bucket.blob(name).download_as_text(retry=None)


def send_chunk(session, start, size, total="*"):
    headers = {"Content-Range": f"bytes {start}-{start + size - 1}/{total}"}
    return requests.put(session, bytes(size), headers=headers, timeout=CALL_SECONDS).status_code


@pytest.mark.clause("GCS-01")
def test_read_after_write(bucket, ask):
    put(bucket, "seen", "a")
    ask("a read", lambda: get(bucket, "seen"), "a")
    ask("a listing", lambda: [blob.name for blob in bucket.list_blobs(prefix="seen")], "seen")


@pytest.mark.clause("GCS-03")
def test_resumable_upload(bucket, ask):
    session = bucket.blob("resumed").create_resumable_upload_session()
    ask("the first chunk", lambda: send_chunk(session, 0, CHUNK), "308")
    ask("the object exists", lambda: bucket.blob("resumed").exists(), "False")
    ask("the last chunk", lambda: send_chunk(session, CHUNK, 1, CHUNK + 1), "200")
    ask("the last chunk again", lambda: send_chunk(session, CHUNK, 1, CHUNK + 1), "200")


@pytest.mark.clause("GCS-04")
def test_overwrite(bucket, ask):
    put(bucket, "replaced", "a")
    put(bucket, "replaced", "b")
    ask("the content", lambda: get(bucket, "replaced"), "b")


@pytest.mark.clause("GCS-05")
def test_generation_condition(bucket, ask):
    generation = put(bucket, "guarded").generation
    ask(
        "another generation",
        lambda: put(bucket, "guarded", if_generation_match=generation + 1),
        "412",
    )
    ask("the live generation", lambda: put(bucket, "guarded", if_generation_match=generation), "OK")


@pytest.mark.clause("GCS-06")
def test_repeated_create(bucket, ask):
    put(bucket, "once", if_generation_match=0)
    ask("the same bytes again", lambda: put(bucket, "once", if_generation_match=0), "412")


@pytest.mark.clause("GCS-07")
def test_same_bytes(bucket, ask):
    ask("generations", lambda: len({put(bucket, "same").generation for _ in range(2)}), "2")


@pytest.mark.clause("GCS-09")
def test_deleted_object(bucket, ask):
    put(bucket, "deleted").delete()
    ask("a read", lambda: get(bucket, "deleted"), "404")
    ask("a second delete", lambda: bucket.delete_blob("deleted"), "404 notFound")


@pytest.mark.clause("GCS-13")
def test_missing_bucket(target, ask):
    deleted = target.storage.create_bucket(name_of(target, "bucket", "-deleted"))
    deleted.delete()
    ask("its metadata", lambda: target.storage.get_bucket(deleted.name), "404 notFound")


@pytest.mark.clause("GCS-14")
def test_object_names(bucket, ask):
    ask("1,024 bytes", lambda: put(bucket, "n" * 1024), "OK")
    ask("1,025 bytes", lambda: put(bucket, "n" * 1025), "400")


@pytest.mark.clause("GCS-16")
def test_wrong_checksum(bucket, ask):
    blob = bucket.blob("damaged")
    blob.crc32c = "AAAAAQ=="
    ask("the upload", lambda: blob.upload_from_string("x", checksum=None, retry=None), "400")


@pytest.mark.clause("GCS-17")
def test_listing(bucket, ask):
    for name in ("l/b", "l/a", "l/c/d"):
        put(bucket, name)
    listing = bucket.list_blobs(prefix="l/", delimiter="/", page_size=1)
    ask("names", lambda: [blob.name for blob in listing], "l/a l/b")
    ask("prefixes", lambda: sorted(listing.prefixes), "l/c/")


@pytest.mark.clause("GCS-18")
def test_compose(bucket, ask):
    parts = [put(bucket, f"part-{text}", text) for text in "ab"]
    bucket.blob("whole").compose(parts)
    ask("the content", lambda: get(bucket, "whole"), "ab")
    ask("34 sources", lambda: bucket.blob("many").compose(parts * 17), "400 invalid")


@pytest.mark.clause("GCS-21")
def test_short_chunk(bucket, ask):
    session = bucket.blob("short").create_resumable_upload_session()
    ask("a chunk of 1,000 bytes that is not the last", lambda: send_chunk(session, 0, 1000), "400")

"""Seeded calls of S3's API, for compare.py. MinIO takes the place of an emulator.

They leave out the differences that models/storage/s3.h lists.
"""

import hashlib
import os
import random
import tempfile
from collections.abc import Callable, Iterator
from typing import Any

import boto3
import botocore.config
import botocore.exceptions

FOLDER = tempfile.TemporaryDirectory()
EMULATOR = ["minio", "server", "--quiet", "--address", "127.0.0.1:{port}", FOLDER.name]
os.environ.update(
    MINIO_ROOT_USER=os.environ["AWS_ACCESS_KEY_ID"],
    MINIO_ROOT_PASSWORD=os.environ["AWS_SECRET_ACCESS_KEY"],
    MINIO_UPDATE="off",
    MINIO_BROWSER="off",
)

CALLS = 60
# MinIO cannot list a key that is also the folder of another.
KEYS = ["a", "b/1", "b/2", "b/c/3", "d e+f&<g>", "é/%2F", "z"]
LARGE_PART = bytes(5 << 20)
LARGE_ETAG = f'"{hashlib.md5(LARGE_PART).hexdigest()}"'
UNKNOWN_ETAG = '"' + "1" * 32 + '"'
FIELDS = "ETag ContentLength ContentRange ContentType ContentEncoding Metadata Deleted Errors".split()

Arguments = dict[str, Any]


class Sequence:
    """Its choices follow from the seed, and from the responses that both sides have agreed on."""

    def __init__(self, client: Any, seed: int) -> None:
        self.client = client
        self.random = random.Random(seed)
        self.bucket = f"bucket-{seed}"
        self.etags = [UNKNOWN_ETAG]
        self.ended: set[str] = set()
        self.lines: list[str] = []
        self.uploads: list[tuple[Arguments, dict[int, str]]] = []

    def call(self, operation: str, **arguments: Any) -> Arguments:
        try:
            response = getattr(self.client, operation)(Bucket=self.bucket, **arguments)
        except botocore.exceptions.ClientError as error:
            response = error.response
        shown = {name: response[name] for name in FIELDS if response.get(name)}
        shown["status"] = response["ResponseMetadata"]["HTTPStatusCode"]
        shown["error"] = response.get("Error", {}).get("Code")
        if "Body" in response:
            shown["body"] = hashlib.sha256(response["Body"].read()).hexdigest()
        asked = {k: v for k, v in arguments.items() if k not in ("Body", "UploadId")}
        self.lines.append(f"{operation} {asked}: {shown}")
        return dict(response)

    def some(self, **options: Any) -> Arguments:
        return {name: value for name, value in options.items() if self.random.random() < 0.3}

    def key(self) -> str:
        return self.random.choice(KEYS)

    def put(self) -> None:
        key = self.key()
        found = self.call("head_object", Key=key).get("ETag")
        condition = self.some(IfNoneMatch="*") or (self.some(IfMatch=self.random.choice([found, UNKNOWN_ETAG])) if found else {})
        options = self.some(ContentType="text/csv", Metadata={"order": "17"}, ContentEncoding="gzip")
        if not condition and self.random.random() < 0.1:
            key, options = self.random.choice([("k/" * 512 + "k", {}), (key, {"Metadata": {"long": "x" * 2100}})])
        body = self.random.randbytes(self.random.choice([0, 1, 50]))
        self.etags.append(self.call("put_object", Key=key, Body=body, **condition, **options).get("ETag", UNKNOWN_ETAG))

    def get(self) -> None:
        ranges = ["bytes=0-9", "bytes=5-", "bytes=60-70"]
        etag = self.random.choice(self.etags)
        options = self.random.choice([{}, {"Range": self.random.choice(ranges)}, {"IfMatch": etag}, {"IfNoneMatch": etag}])
        self.call("get_object", Key=self.key(), **options)

    def copy(self) -> None:
        options = self.random.choice([{}, {"MetadataDirective": "REPLACE", "Metadata": {"copy": "yes"}}])
        source = self.key()
        if "-" not in self.call("head_object", Key=source).get("ETag", ""):
            self.call("copy_object", Key=self.key(), CopySource={"Bucket": self.bucket, "Key": source}, **options)

    def delete(self) -> None:
        if self.random.random() < 0.5:
            self.call("delete_object", Key=self.key())
        else:
            keys = [{"Key": key} for key in self.random.sample(KEYS, 2)]
            self.call("delete_objects", Delete={"Objects": keys, **self.some(Quiet=True)})

    def list_keys(self) -> None:
        options = self.some(Prefix="b/", Delimiter="/", MaxKeys=2)
        operation, start = self.random.choice([("list_objects", "Marker"), ("list_objects_v2", "StartAfter")])
        options |= self.some(**{start: "b/2"})
        # Only the whole listing counts, since MinIO may end it with an empty page.
        whole = self.client.get_paginator(operation).paginate(Bucket=self.bucket, **options).build_full_result()
        objects = [(each["Key"], each["Size"], each["ETag"]) for each in whole.get("Contents", [])]
        self.lines.append(f"{operation} {options}: {objects} {whole.get('CommonPrefixes', [])}")

    def go_on_uploading(self) -> None:
        if not self.uploads or self.random.random() < 0.15:
            key = self.key()
            started = self.call("create_multipart_upload", Key=key, **self.some(Metadata={"parts": "yes"}))
            self.uploads.append(({"Key": key, "UploadId": started["UploadId"]}, {}))
        upload, parts = self.uploads[-1]
        choice = self.random.random()
        is_open = upload["UploadId"] not in self.ended
        if choice < 0.6 or not parts:
            number = self.random.choice([1, 1, 2, 7, 10001])
            body = LARGE_PART if number == 1 and self.random.random() < 0.5 else self.random.randbytes(9)
            if etag := self.call("upload_part", **upload, PartNumber=number, Body=body).get("ETag"):
                parts[number] = etag
        elif choice < 0.95:
            listed = [
                {"PartNumber": number, "ETag": etag if self.random.random() < 0.9 else UNKNOWN_ETAG}
                for number, etag in sorted(parts.items(), reverse=self.random.random() < 0.1 and is_open)
            ]
            # S3 does not document which of two errors wins, so only a valid list gets a condition.
            etags = [part["ETag"] for part in listed]
            is_valid = UNKNOWN_ETAG not in etags and set(etags[:-1]) <= {LARGE_ETAG}
            condition = self.some(IfNoneMatch="*") if is_open and is_valid else {}
            if "ETag" in self.call("complete_multipart_upload", **upload, MultipartUpload={"Parts": listed}, **condition):
                self.ended.add(upload["UploadId"])
        elif is_open:
            self.call("abort_multipart_upload", **upload)
            self.ended.add(upload["UploadId"])

    def run(self) -> Iterator[str]:
        steps: list[Callable[[], None]] = [self.put, self.put, self.get, self.get, self.copy, self.delete, self.list_keys]
        steps += [self.go_on_uploading] * 3
        self.call("create_bucket")
        for _ in range(CALLS):
            self.random.choice(steps)()
            yield from self.lines
            self.lines.clear()
        self.call("delete_bucket")
        yield from self.lines


def run(address: str, seed: int) -> Iterator[str]:
    config = botocore.config.Config(s3={"addressing_style": "path"}, signature_version="s3v4")
    return Sequence(boto3.client("s3", endpoint_url=f"http://{address}", config=config), seed).run()

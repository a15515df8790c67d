/* Object storage, clause by clause.
 *
 * link: models/clause_testkit models/model_testkit
 */
#include "models/storage/storage.h"

#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/storage.h"

#define ANY INT64_C(-1) /* no condition */
#define A   "gs://staging/a"

static struct testkit *start_with(const char *key_or_null, uint64_t number)
{
    struct testkit *kit = testkit_open(&storage_model, PROFILE_DOCUMENTED);
    if (key_or_null != NULL) {
        testkit_option(kit, key_or_null, number);
    }
    testkit_init(kit);
    return kit;
}

static struct testkit *start(void)
{
    return start_with(NULL, 0);
}

/* Changes of one object that follow each other too soon are no part of most tests. */
static struct testkit *start_without_rate(void)
{
    return start_with("mutation_pause", 0);
}

struct spec {
    struct storage_object object;
    struct storage_int64 condition;
    struct storage_write_object_spec spec;
};

static void spec_init(struct spec *spec, const char *bucket, const char *name, int64_t condition)
{
    spec->object =
        (struct storage_object){.name = bytes_of_text(name), .bucket = bytes_of_text(bucket)};
    spec->condition.value = condition;
    spec->spec = (struct storage_write_object_spec){
        .resource = &spec->object,
        .if_generation_match = condition == ANY ? NULL : &spec->condition,
    };
}

static enum port_code write_to(
    struct testkit *kit, const char *bucket, const char *name, const char *text, int64_t condition)
{
    struct spec spec;
    spec_init(&spec, bucket, name, condition);
    const struct storage_checksummed_data data = {bytes_of_text(text)};
    const struct storage_write_object_request request = {
        .write_object_spec = &spec.spec, .checksummed_data = &data, .finish_write = true};
    return testkit_call(kit, &storage_write_object_method, &request);
}

static enum port_code write_a(struct testkit *kit, const char *text)
{
    return write_to(kit, "staging", "a", text, ANY);
}

static enum port_code start_upload(struct testkit *kit, const char *name, int64_t condition)
{
    struct spec spec;
    spec_init(&spec, "staging", name, condition);
    const struct storage_start_resumable_write_request request = {.write_object_spec = &spec.spec};
    return testkit_call(kit, &storage_start_resumable_write_method, &request);
}

static enum port_code
go_on(struct testkit *kit, const char *upload, int64_t offset, const char *text, bool finish)
{
    const struct storage_checksummed_data data = {bytes_of_text(text)};
    const struct storage_write_object_request request = {.upload_id = bytes_of_text(upload),
                                                         .write_offset = offset,
                                                         .checksummed_data = &data,
                                                         .finish_write = finish};
    return testkit_call(kit, &storage_write_object_method, &request);
}

static enum port_code get(struct testkit *kit, const char *bucket, const char *name)
{
    const struct storage_get_object_request request = {.bucket = bytes_of_text(bucket),
                                                       .object = bytes_of_text(name)};
    return testkit_call(kit, &storage_get_object_method, &request);
}

static enum port_code delete_named(struct testkit *kit, const char *name)
{
    const struct storage_delete_object_request request = {.bucket = BYTES_LITERAL("staging"),
                                                          .object = bytes_of_text(name)};
    return testkit_call(kit, &storage_delete_object_method, &request);
}

static int64_t persisted(const struct testkit *kit)
{
    const struct storage_write_object_response *response = kit->payload;
    assert_null(response->resource);
    return response->persisted_size;
}

static const struct storage_object *written(const struct testkit *kit)
{
    const struct storage_write_object_response *response = kit->payload;
    assert_non_null(response->resource);
    return response->resource;
}

static void assert_content(struct testkit *kit, const char *uri, const char *wanted_or_null)
{
    struct bytes content = {0};
    assert_int_equal(storage_read(kit->state, bytes_of_text(uri), &content),
                     wanted_or_null != NULL);
    if (wanted_or_null != NULL) {
        assert_bytes_equal(content, bytes_of_text(wanted_or_null));
    }
}

/* Goal: what was written is there for all, and what was deleted is gone, at once. Method: a look by call and
 * by another model behind each. */
static void gcs_01_a_write_is_seen_at_once(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    assert_int_equal(get(kit, "staging", "a"), PORT_NOT_FOUND);
    assert_content(kit, A, NULL);
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    assert_bytes_equal(written(kit)->name, BYTES_LITERAL("a"));
    assert_bytes_equal(written(kit)->bucket, BYTES_LITERAL("staging"));
    const int64_t generation = written(kit)->generation;
    assert_int_equal(get(kit, "staging", "a"), PORT_OK);
    const struct storage_object *object = kit->payload;
    assert_int_equal(object->size, 3);
    assert_int_equal(object->generation, generation);
    assert_content(kit, A, "one");
    const struct journal_entry *entry = testkit_last(kit, WORLD_CREATED);
    assert_true(entry->value == digest_bytes(BYTES_LITERAL("one")));
    assert_bytes_equal(world_resource_name(kit->world, entry->resource), BYTES_LITERAL(A));
    assert_int_equal(delete_named(kit, "a"), PORT_OK);
    assert_content(kit, A, NULL);
    assert_int_equal(write_to(kit, "staging", "folder/b", "", ANY), PORT_OK);
    assert_bytes_equal(written(kit)->name, BYTES_LITERAL("folder/b"));
    assert_content(kit, "gs://staging/folder/b", "");
    testkit_close(kit);
}

/* Goal: a reader may be put off, and only so. Method: the fates of a look. */
static void gcs_02_a_look_may_be_put_off(void **state)
{
    (void)state;
    clause_check_fate(&storage_model,
                      &storage_get_object_method,
                      "refused_internal",
                      FATE_REFUSED,
                      PORT_INTERNAL);
    const struct fate_menu *menu = NULL;
    for (size_t i = 0; i < storage_model.fate_count; i++) {
        menu = storage_model.fates[i].method == &storage_get_object_method ? &storage_model.fates[i]
                                                                           : menu;
    }
    assert_non_null(menu);
    uint32_t refusals = 0;
    for (uint32_t i = 0; i < menu->site->outcome_count; i++) {
        refusals += menu->fates[i].action == FATE_REFUSED ? 1u : 0u;
        assert_true(menu->fates[i].action != FATE_REFUSED || menu->fates[i].code == PORT_INTERNAL);
    }
    assert_int_equal(refusals, 1);
}

/* Goal: nothing of an upload is seen before its end, and then all is. Method: chunks of 4 bytes, one that is
 * cut down, one that is sent again with other bytes, one that leaves a gap; the end, twice. */
static void gcs_03_an_upload_appears_when_it_is_finished(void **state)
{
    (void)state;
    struct testkit *kit = start_with("chunk_bytes", 4);
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    const struct storage_start_resumable_write_response *started = kit->payload;
    assert_bytes_equal(started->upload_id, BYTES_LITERAL("upload-1"));
    assert_int_equal(go_on(kit, "upload-1", 0, "abcdef", false), PORT_OK);
    assert_int_equal(persisted(kit), 4);
    assert_int_equal(go_on(kit, "upload-1", 5, "xxxx", false), PORT_OUT_OF_RANGE);
    assert_int_equal(go_on(kit, "upload-1", -1, "xxxx", false), PORT_OUT_OF_RANGE);
    assert_int_equal(go_on(kit, "upload-1", 2, "XXefgh", false), PORT_OK);
    assert_int_equal(persisted(kit), 8);
    assert_int_equal(go_on(kit, "upload-1", 0, "XX", false), PORT_OK);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_UNFINISHED));
    assert_int_equal(persisted(kit), 8);
    assert_content(kit, A, NULL);
    assert_int_equal(get(kit, "staging", "a"), PORT_NOT_FOUND);
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 0);
    assert_int_equal(go_on(kit, "upload-1", 8, "i", true), PORT_OK);
    assert_int_equal(written(kit)->size, 9);
    assert_content(kit, A, "abcdefghi");
    const int64_t generation = written(kit)->generation;
    testkit_run_for(kit, SECONDS(1));
    assert_int_equal(write_a(kit, "other"), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 8, "i", true), PORT_OK);
    assert_int_equal(written(kit)->generation, generation);
    assert_content(kit, A, "other");
    testkit_close(kit);
}

/* Goal: uploads have ids, and what is none is not found. Method: ids beside those that there are. */
static void gcs_03_an_upload_is_known_by_its_id(void **state)
{
    (void)state;
    static const char *const wrong[] = {
        "upload-", "upload-0", "upload-3", "upload-1x", "pload-1", "upload-99999999999999999999"};
    struct testkit *kit = start();
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(start_upload(kit, "b", ANY), PORT_OK);
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        assert_int_equal(go_on(kit, wrong[i], 0, "x", true), PORT_NOT_FOUND);
    }
    assert_int_equal(go_on(kit, "upload-2", 0, "x", true), PORT_OK);
    assert_content(kit, "gs://staging/b", "x");
    assert_content(kit, A, NULL);
    testkit_close(kit);
}

/* Goal: a write that is not resumable must end, and begins at the beginning. Method: one that does not,
 * one that names nothing. */
static void gcs_03_a_whole_write_is_finished(void **state)
{
    (void)state;
    struct testkit *kit = start();
    struct spec spec;
    spec_init(&spec, "staging", "a", ANY);
    struct storage_write_object_request request = {.write_object_spec = &spec.spec};
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &request),
                     PORT_INVALID_ARGUMENT);
    request.finish_write = true;
    request.write_offset = 1;
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &request),
                     PORT_INVALID_ARGUMENT);
    request.write_offset = 0;
    request.write_object_spec = NULL;
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &request),
                     PORT_INVALID_ARGUMENT);
    request.write_object_spec = &spec.spec;
    spec.object.name = (struct bytes){0};
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &request),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 0);
    testkit_close(kit);
}

/* Goal: writing over an object replaces it; the same bytes again are another generation. */
static void gcs_04_a_write_replaces(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    const int64_t first = written(kit)->generation;
    assert_int_equal(write_a(kit, "two"), PORT_OK);
    const int64_t second = written(kit)->generation;
    assert_true(second > first);
    assert_content(kit, A, "two");
    assert_int_equal(testkit_count(kit, WORLD_REPLACED, TESTKIT_ANY_CODE), 1);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_REPLACED));
    assert_int_equal(write_a(kit, "two"), PORT_OK);
    assert_true(written(kit)->generation > second);
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 1);
    testkit_close(kit);
}

/* Goal: a write on condition is done when it holds, and not otherwise; repeated, it is refused. Method: none,
 * the live generation, an older one; by a whole write and by an upload, whose condition counts at its end. */
static void gcs_05_a_condition_is_the_live_generation(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    assert_int_equal(write_to(kit, "staging", "a", "one", 7), PORT_FAILED_PRECONDITION);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_CONDITION));
    assert_int_equal(write_to(kit, "staging", "a", "one", 0), PORT_OK);
    const int64_t first = written(kit)->generation;
    assert_int_equal(write_to(kit, "staging", "a", "one", 0), PORT_FAILED_PRECONDITION);
    assert_int_equal(write_to(kit, "staging", "a", "two", first), PORT_OK);
    assert_int_equal(write_to(kit, "staging", "a", "three", first), PORT_FAILED_PRECONDITION);
    assert_content(kit, A, "two");
    assert_int_equal(start_upload(kit, "b", 0), PORT_OK);
    assert_int_equal(write_to(kit, "staging", "b", "other", ANY), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 0, "mine", true), PORT_FAILED_PRECONDITION);
    assert_content(kit, "gs://staging/b", "other");
    assert_int_equal(delete_named(kit, "b"), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 4, "", true), PORT_OK);
    assert_content(kit, "gs://staging/b", "mine");
    testkit_close(kit);
}

/* Goal: a second delete finds nothing, and neither does one of what never was. */
static void gcs_09_a_second_delete_finds_nothing(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    assert_int_equal(delete_named(kit, "a"), PORT_OK);
    assert_int_equal(delete_named(kit, "a"), PORT_NOT_FOUND);
    assert_int_equal(delete_named(kit, "b"), PORT_NOT_FOUND);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_MISSING));
    assert_int_equal(testkit_count(kit, WORLD_REMOVED, 0), 1);
    assert_int_equal(get(kit, "staging", "a"), PORT_NOT_FOUND);
    testkit_close(kit);
}

/* Goal: changes of one object within a second may be refused, those of others and later ones not. */
static void gcs_11_changes_that_are_too_close_may_be_refused(void **state)
{
    (void)state;
    struct testkit *kit = start();
    const struct testkit_pin *pin = testkit_pin(kit, "storage.mutation_rate", "refused");
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    assert_int_equal(write_to(kit, "staging", "b", "one", ANY), PORT_OK);
    assert_int_equal(pin->draws, 0);
    testkit_run_for(kit, SECONDS(1) - 1);
    assert_int_equal(write_a(kit, "two"), PORT_RESOURCE_EXHAUSTED);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_TOO_OFTEN));
    assert_int_equal(delete_named(kit, "a"), PORT_RESOURCE_EXHAUSTED);
    assert_content(kit, A, "one");
    testkit_run_for(kit, 1);
    assert_int_equal(write_a(kit, "two"), PORT_OK);
    assert_content(kit, A, "two");
    testkit_run_for(kit, SECONDS(1));
    assert_int_equal(delete_named(kit, "a"), PORT_OK);
    assert_int_equal(write_a(kit, "three"), PORT_RESOURCE_EXHAUSTED);
    assert_content(kit, A, NULL);
    testkit_close(kit);
}

static void another_job_has_objects_in_and_beside_the_staging_path(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&storage_model, PROFILE_DOCUMENTED);
    for (size_t i = 0; i < storage_model.option_count; i++) {
        if (bytes_equal(bytes_of_text(storage_model.options[i].key), BYTES_LITERAL("other_job"))) {
            kit->options[i].text = BYTES_LITERAL("gs://staging/s");
        }
    }
    testkit_init(kit);
    assert_int_equal(get(kit, "staging", "s-other/part-0"), PORT_OK);
    assert_int_equal(delete_named(kit, "s/other-job/part-0"), PORT_OK);
    assert_int_equal(get(kit, "staging", "s/other-job/part-0"), PORT_NOT_FOUND);
    assert_int_equal(testkit_count(kit, WORLD_FOREIGN, 0), 2);
    assert_int_equal(testkit_count(kit, WORLD_REMOVED, 0), 1);
    testkit_close(kit);
}

/* Goal: an object that is too old is gone, counted from its latest write, and is missed once. */
static void gcs_12_a_lifecycle_deletes_by_age(void **state)
{
    (void)state;
    struct testkit *kit = start_with("object_lifetime", HOURS(1));
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    testkit_run_for(kit, HOURS(1) - 1);
    assert_content(kit, A, "one");
    assert_int_equal(write_a(kit, "two"), PORT_OK);
    testkit_run_for(kit, HOURS(1) - 1);
    assert_int_equal(get(kit, "staging", "a"), PORT_OK);
    testkit_run_for(kit, 1);
    assert_content(kit, A, NULL);
    assert_int_equal(get(kit, "staging", "a"), PORT_NOT_FOUND);
    assert_int_equal(delete_named(kit, "a"), PORT_NOT_FOUND);
    assert_int_equal(testkit_count(kit, WORLD_EXPIRED, 1), 1);
    assert_true(marks_has(&kit->world->marks, MARK_STORAGE_EXPIRED));
    assert_int_equal(write_to(kit, "staging", "a", "three", 0), PORT_OK);
    assert_content(kit, A, "three");
    testkit_close(kit);
}

/* Goal: only buckets that are there have objects. Method: two of them, and another one. */
static void gcs_13_a_bucket_is_there_or_not(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&storage_model, PROFILE_DOCUMENTED);
    for (size_t i = 0; i < storage_model.option_count; i++) {
        if (strcmp(storage_model.options[i].key, "bucket") == 0) {
            kit->options[i].text = BYTES_LITERAL("one two");
        }
    }
    testkit_init(kit);
    assert_int_equal(write_to(kit, "two", "a", "x", ANY), PORT_OK);
    assert_int_equal(write_to(kit, "one", "a", "y", ANY), PORT_OK);
    assert_content(kit, "gs://two/a", "x");
    assert_int_equal(write_to(kit, "on", "a", "z", ANY), PORT_NOT_FOUND);
    assert_int_equal(start_upload(kit, "a", ANY), PORT_NOT_FOUND); /* of "staging" */
    assert_int_equal(get(kit, "three", "a"), PORT_NOT_FOUND);
    testkit_close(kit);
}

/* Goal: what a caller does not hear of may have happened or not. Method: the fates of each call that
 * changes something. */
static void x_05_a_timeout_says_nothing(void **state)
{
    (void)state;
    for (size_t i = 0; i < storage_model.fate_count; i++) {
        const struct fate_menu *menu = &storage_model.fates[i];
        uint32_t actions = 0;
        for (uint32_t k = 0; k < menu->site->outcome_count; k++) {
            actions |= UINT32_C(1) << menu->fates[k].action;
        }
        const bool is_look = strcmp(menu->site->name, "storage.get_object.fate") == 0;
        assert_true((actions >> FATE_REQUEST_LOST & 1) != 0);
        assert_true((actions >> FATE_REFUSED & 1) != 0);
        assert_true(is_look || (actions >> FATE_ANSWER_LOST & 1) != 0);
    }
}

/* Goal: only gRPC limits a message to 2 MiB, and a name that is too long is invalid. */
static void gcs_14_names_and_messages_have_limits(void **state)
{
    (void)state;
    static char text[(2 << 20) + 2];
    struct testkit *kit = start();
    memset(text, 'x', sizeof(text) - 1);
    assert_int_equal(write_to(kit, "projects/_/buckets/staging", "a", "x", ANY), PORT_OK);
    assert_int_equal(get(kit, "staging", "a"), PORT_OK);
    assert_int_equal(write_to(kit, "projects/_/buckets/staging", "b", text, ANY),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(write_to(kit, "staging", "b", text, ANY), PORT_OK);
    text[1025] = '\0';
    assert_int_equal(write_to(kit, "staging", text, "x", ANY), PORT_INVALID_ARGUMENT);
    assert_int_equal(write_to(kit, "staging", text + 1, "x", ANY), PORT_OK);
    testkit_close(kit);
}

/* Goal: the response says how much was kept. */
static void gcs_15_a_part_of_a_chunk_may_be_kept(void **state)
{
    (void)state;
    struct testkit *kit = start_with("chunk_bytes", 2);
    (void)testkit_pin(kit, "storage.persisted", "part");
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 0, "abcdef", false), PORT_OK);
    assert_int_equal(persisted(kit), 4);
    testkit_close(kit);
}

/* Method: the check value of CRC-32C, from the catalogue of CRC algorithms. */
static void gcs_16_a_wrong_checksum_is_refused(void **state)
{
    (void)state;
    struct testkit *kit = start();
    struct spec spec;
    spec_init(&spec, "staging", "a", ANY);
    const struct storage_checksummed_data data = {BYTES_LITERAL("123456789")};
    struct storage_write_object_request write = {.write_object_spec = &spec.spec,
                                                 .checksummed_data = &data,
                                                 .finish_write = true,
                                                 .has_crc32c = true};
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &write),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(get(kit, "staging", "a"), PORT_NOT_FOUND);
    write.crc32c = UINT32_C(0xe3069283);
    assert_int_equal(testkit_call(kit, &storage_write_object_method, &write), PORT_OK);
    testkit_close(kit);
}

static void gcs_17_a_listing_is_sorted_folded_and_paged(void **state)
{
    (void)state;
    static const char *const names[] = {"d/z", "d/m/1", "e", "d/a", "d/m/2"};
    struct testkit *kit = start();
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        assert_int_equal(write_to(kit, "staging", names[i], "x", ANY), PORT_OK);
    }
    struct storage_list_objects_request list = {.bucket = BYTES_LITERAL("staging"),
                                                .page_size = 2,
                                                .delimiter = BYTES_LITERAL("/"),
                                                .prefix = BYTES_LITERAL("d/")};
    assert_int_equal(testkit_call(kit, &storage_list_objects_method, &list), PORT_OK);
    const struct storage_list_objects_response *page = kit->payload;
    assert_true(page->objects.count == 1 && page->prefixes.count == 1);
    assert_true(bytes_equal(((const struct storage_object *)page->objects.items[0])->name,
                            BYTES_LITERAL("d/a")));
    list.page_token = BYTES_LITERAL("d/m/");
    assert_true(bytes_equal(page->next_page_token, list.page_token));
    assert_int_equal(testkit_call(kit, &storage_list_objects_method, &list), PORT_OK);
    page = kit->payload;
    assert_true(page->objects.count == 1 && page->prefixes.count == 0 &&
                page->next_page_token.size == 0);
    assert_true(bytes_equal(((const struct storage_object *)page->objects.items[0])->name,
                            BYTES_LITERAL("d/z")));
    testkit_close(kit);
}

/* Goal: the tables agree. Method: walk them. */
static void assert_holds(struct testkit *kit, const char *uri, const char *text_or_null)
{
    struct bytes content = {0};
    assert_int_equal(storage_read(kit->state, bytes_of_text(uri), &content), text_or_null != NULL);
    assert_true(bytes_equal(content, bytes_of_text(text_or_null != NULL ? text_or_null : "")));
}

static void gcs_18_compose_joins_its_sources_or_changes_nothing(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    assert_int_equal(write_to(kit, "staging", "b", "two", ANY), PORT_OK);
    struct spec spec;
    spec_init(&spec, "staging", "a", 1);
    const struct storage_get_object_request a = {.bucket = spec.object.bucket,
                                                 .object = BYTES_LITERAL("a")};
    struct storage_get_object_request b = {
        a.bucket, BYTES_LITERAL("b"), 0, &(struct storage_int64){7}};
    const struct storage_compose_object_request compose = {&spec.spec,
                                                           {(const void *[]){&a, &b, &a}, 3}};
    assert_int_equal(testkit_call(kit, &storage_compose_object_method, &compose),
                     PORT_FAILED_PRECONDITION);
    b.if_generation_match = NULL;
    assert_int_equal(testkit_call(kit, &storage_compose_object_method, &compose), PORT_OK);
    assert_int_equal(testkit_call(kit, &storage_compose_object_method, &compose),
                     PORT_FAILED_PRECONDITION);
    assert_int_equal(delete_named(kit, "b"), PORT_OK);
    assert_int_equal(testkit_call(kit, &storage_compose_object_method, &compose), PORT_NOT_FOUND);
    assert_holds(kit, A, "onetwoone");
    testkit_close(kit);
}

static void gcs_19_a_rewrite_may_need_its_token(void **state)
{
    (void)state;
    struct testkit *kit = start_without_rate();
    kit->world->served = true;
    (void)testkit_pin(kit, "storage.rewrite", "unfinished");
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    struct spec spec;
    spec_init(&spec, "other", "c", ANY);
    const struct storage_get_object_request a = {.bucket = BYTES_LITERAL("staging"),
                                                 .object = BYTES_LITERAL("a")};
    struct storage_rewrite_object_request rewrite = {.destination = &spec.spec, .source = &a};
    assert_int_equal(testkit_call(kit, &storage_rewrite_object_method, &rewrite), PORT_OK);
    assert_holds(kit, "gs://other/c", NULL);
    rewrite.rewrite_token = BYTES_LITERAL("rewrite-1");
    assert_true(bytes_equal(((const struct storage_rewrite_response *)kit->payload)->rewrite_token,
                            rewrite.rewrite_token));
    assert_int_equal(testkit_call(kit, &storage_rewrite_object_method, &rewrite), PORT_OK);
    assert_int_equal(write_a(kit, "two"), PORT_OK);
    assert_int_equal(testkit_call(kit, &storage_rewrite_object_method, &rewrite), PORT_NOT_FOUND);
    assert_holds(kit, "gs://other/c", "one");
    testkit_close(kit);
}

static void gcs_20_a_session_ends_when_it_is_cancelled_or_lost(void **state)
{
    (void)state;
    struct testkit *kit = start();
    kit->world->served = true;
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 0, "small", false), PORT_INVALID_ARGUMENT);
    const struct storage_cancel_resumable_write_request cancel = {BYTES_LITERAL("upload-1")};
    assert_int_equal(testkit_call(kit, &storage_cancel_resumable_write_method, &cancel), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 0, "x", true), PORT_NOT_FOUND);
    struct testkit_pin *pin = testkit_pin(kit, "storage.session", "lost");
    assert_int_equal(go_on(kit, "upload-2", 0, "x", true), PORT_NOT_FOUND);
    pin->value = 0;
    assert_int_equal(go_on(kit, "upload-2", 0, "x", true), PORT_NOT_FOUND);
    assert_int_equal(kit->status.causes[0].reason, STORAGE_REASON_GONE);
    assert_holds(kit, A, NULL);
    testkit_close(kit);
}

static void gcs_22_an_upload_expires_after_a_week(void **state)
{
    (void)state;
    struct testkit *kit = start();
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    testkit_run_for(kit, DAYS(7) - SECONDS(5));
    assert_int_equal(go_on(kit, "upload-1", 0, "one", true), PORT_OK);
    testkit_run_for(kit, SECONDS(5));
    assert_int_equal(go_on(kit, "upload-2", 0, "two", true), PORT_NOT_FOUND);
    assert_holds(kit, A, "one");
    testkit_close(kit);
}

static void a_refused_last_chunk_is_not_kept(void **state)
{
    (void)state;
    struct testkit *kit = start();
    kit->world->served = true;
    (void)testkit_pin(kit, "storage.mutation_rate", "refused");
    assert_int_equal(write_a(kit, "one"), PORT_OK);
    assert_int_equal(start_upload(kit, "a", ANY), PORT_OK);
    assert_int_equal(go_on(kit, "upload-1", 0, "two", true), PORT_RESOURCE_EXHAUSTED);
    assert_int_equal(go_on(kit, "upload-1", 0, "", false), PORT_OK);
    assert_int_equal(persisted(kit), 0);
    testkit_close(kit);
}

static void a_listing_has_bounds_and_may_include_folder_objects(void **state)
{
    (void)state;
    static const char *const names[] = {"a", "b/", "b/1", "c", "d"};
    struct testkit *kit = start();
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        assert_int_equal(write_to(kit, "staging", names[i], "x", ANY), PORT_OK);
    }
    const struct storage_list_objects_request list = {.bucket = BYTES_LITERAL("staging"),
                                                      .delimiter = BYTES_LITERAL("/"),
                                                      .include_trailing_delimiter = true,
                                                      .lexicographic_start = BYTES_LITERAL("b/"),
                                                      .lexicographic_end = BYTES_LITERAL("d")};
    assert_int_equal(testkit_call(kit, &storage_list_objects_method, &list), PORT_OK);
    const struct storage_list_objects_response *page = kit->payload;
    assert_true(page->objects.count == 2 && page->prefixes.count == 1);
    assert_true(bytes_equal(((const struct storage_object *)page->objects.items[0])->name,
                            BYTES_LITERAL("b/")));
    testkit_close(kit);
}

static void tables_agree(void **state)
{
    (void)state;
    testkit_check_tables(&storage_model, 0x1a00, 0x1aff);
    testkit_check_profiles(&storage_model);
}

/* Goal: equal histories have equal digests, others do not. Method: two runs, with one difference at a time. */
static void digest_covers_what_was_done(void **state)
{
    (void)state;
    struct testkit *a = start_without_rate();
    struct testkit *b = start_without_rate();
    (void)write_a(a, "one");
    assert_true(storage_model.digest(a->state) != storage_model.digest(b->state));
    (void)write_a(b, "two");
    assert_true(storage_model.digest(a->state) != storage_model.digest(b->state));
    testkit_close(b);
    b = start_without_rate();
    (void)write_a(b, "one");
    assert_true(storage_model.digest(a->state) == storage_model.digest(b->state));
    (void)delete_named(a, "a");
    assert_true(storage_model.digest(a->state) != storage_model.digest(b->state));
    (void)delete_named(b, "a");
    (void)start_upload(a, "b", ANY);
    assert_true(storage_model.digest(a->state) != storage_model.digest(b->state));
    (void)start_upload(b, "b", ANY);
    (void)go_on(a, "upload-1", 0, "x", true);
    (void)go_on(b, "upload-1", 0, "x", true);
    assert_true(storage_model.digest(a->state) == storage_model.digest(b->state));
    testkit_close(a);
    testkit_close(b);
}

TEST_MAIN(storage,
          TEST_CLAUSES("GCS-01", gcs_01_a_write_is_seen_at_once),
          TEST_CLAUSES("GCS-02", gcs_02_a_look_may_be_put_off),
          TEST_CLAUSES("GCS-03", gcs_03_an_upload_appears_when_it_is_finished),
          TEST(gcs_03_an_upload_is_known_by_its_id),
          TEST(gcs_03_a_whole_write_is_finished),
          TEST_CLAUSES("GCS-04 GCS-07", gcs_04_a_write_replaces),
          TEST_CLAUSES("GCS-05 GCS-06", gcs_05_a_condition_is_the_live_generation),
          TEST_CLAUSES("GCS-09", gcs_09_a_second_delete_finds_nothing),
          TEST_CLAUSES("GCS-11", gcs_11_changes_that_are_too_close_may_be_refused),
          TEST_CLAUSES("GCS-12", gcs_12_a_lifecycle_deletes_by_age),
          TEST_CLAUSES("GCS-13", gcs_13_a_bucket_is_there_or_not),
          TEST_CLAUSES("GCS-14", gcs_14_names_and_messages_have_limits),
          TEST_CLAUSES("GCS-15", gcs_15_a_part_of_a_chunk_may_be_kept),
          TEST(x_05_a_timeout_says_nothing),
          TEST_CLAUSES("GCS-16", gcs_16_a_wrong_checksum_is_refused),
          TEST_CLAUSES("GCS-17", gcs_17_a_listing_is_sorted_folded_and_paged),
          TEST(another_job_has_objects_in_and_beside_the_staging_path),
          TEST_CLAUSES("GCS-18", gcs_18_compose_joins_its_sources_or_changes_nothing),
          TEST_CLAUSES("GCS-19", gcs_19_a_rewrite_may_need_its_token),
          TEST_CLAUSES("GCS-20 GCS-21", gcs_20_a_session_ends_when_it_is_cancelled_or_lost),
          TEST_CLAUSES("GCS-22", gcs_22_an_upload_expires_after_a_week),
          TEST(a_refused_last_chunk_is_not_kept),
          TEST(a_listing_has_bounds_and_may_include_folder_objects),
          TEST(tables_agree),
          TEST(digest_covers_what_was_done))

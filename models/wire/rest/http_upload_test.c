/* Multipart bodies and the ranges of resumable uploads.
 *
 * link: product
 */
#include "models/wire/rest/http_upload.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static void a_range_says_where_a_chunk_goes_and_whether_it_is_the_last(void **state)
{
    (void)state;
    static const struct {
        const char *range;
        size_t size;
        struct upload_chunk chunk;
    } valid[] = {
        {"", 3, {0, true}},
        {"bytes 4-6/*", 3, {4, false}},
        {"bytes 4-6/9", 3, {4, false}},
        {"bytes 4-6/7", 3, {4, true}},
        {"bytes 4-*/*", 3, {4, true}},
        {"bytes */*", 0, {0, false}},
        {"bytes */7", 0, {7, true}},
    };
    static const char *const invalid[] = {"4-6/7",
                                          "bytes 4-7/9",
                                          "bytes 4-6/6",
                                          "bytes 4-6",
                                          "bytes */3",
                                          "bytes 4-6/7x",
                                          "bytes -1-1/2"};
    struct upload_chunk chunk;
    for (size_t i = 0; i < ARRAY_COUNT(valid); i++) {
        assert_true(upload_read_range(bytes_of_text(valid[i].range), valid[i].size, &chunk));
        assert_int_equal(chunk.offset, valid[i].chunk.offset);
        assert_int_equal(chunk.is_last, valid[i].chunk.is_last);
    }
    for (size_t i = 0; i < ARRAY_COUNT(invalid); i++) {
        assert_false(upload_read_range(bytes_of_text(invalid[i]), 3, &chunk));
    }
}

/* Method: media made of line breaks, dashes and near misses of the boundary. */
static void any_media_comes_out_of_a_multipart_body_and_a_cut_one_is_refused(void **state)
{
    (void)state;
    static const char *const pieces[] = {"\r", "\n", "--", "x", "--bb1", " "};
    for (uint64_t seed = 0; seed < 3000; seed++) {
        struct text_pool pool = {0};
        const char *end = seed % 2 == 0 ? "\r\n" : "\n";
        const char *sent = "";
        for (uint64_t i = 0; i < seed % 9; i++) {
            sent = text_format(&pool,
                               "%s%s",
                               sent,
                               pieces[digest_fold(digest_mix(seed), i) % ARRAY_COUNT(pieces)]);
        }
        const char *head = text_format(&pool, "--bb%sContent-Type: a%s%s", end, end, end);
        struct http_request request = {
            .headers = BYTES_LITERAL("content-type:multipart/related; boundary=\"bb\""),
            .body = bytes_of_text(
                text_format(&pool, "%s{}%s%s%s%s--bb--", head, end, head, sent, end))};
        struct bytes metadata;
        struct bytes media;
        assert_true(upload_split(&request, &metadata, &media));
        assert_true(bytes_equal(metadata, BYTES_LITERAL("{}")));
        assert_true(bytes_equal(media, bytes_of_text(sent)));
        request.body.size = digest_mix(seed) % request.body.size;
        assert_false(upload_split(&request, &metadata, &media));
        text_pool_fini(&pool);
    }
}

TEST_MAIN(http_upload,
          TEST(a_range_says_where_a_chunk_goes_and_whether_it_is_the_last),
          TEST(any_media_comes_out_of_a_multipart_body_and_a_cut_one_is_refused))

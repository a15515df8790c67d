/* The stored format of a committable, and what may not become one.
 * link: product sinks/bigtable/sinks_testkit sinks/host_testkit
 */
#include "sinks/bigtable/committable.h"

#include "sinks/base/digest.h"
#include "sinks/bigtable/sinks_testkit.h"

#define MARKER "0123456789abcdef0123456789abcdef"

/* Version 1, written out by hand, with room for the checksum. */
/* clang-format off */
#define STORED "\x01" \
    "\x0a\x1fprojects/p/instances/i/tables/t" "\x12\x01k" \
    "\x2a\x05\x0a\x03\x0a\x01g" \
    "\x2a\x2a\x0a\x28\x0a\x01m\x12\x20" MARKER "\x22\x01\x31" \
    "\x32\x2b\x0a\x29\x0a\x03\x2a\x01m\x0a\x22\x32\x20" MARKER \
    "\x3a\x01s" "sum"
/* clang-format on */

static bool is_accepted(struct bytes data)
{
    struct fixture fixture;
    fixture_init(&fixture, &bigtable_exactly_once);
    struct host *host = fixture_open(&fixture, &bigtable_committer);
    host_commit(host, &(struct sink_commit_request){.data = data}, 1);
    const bool accepted = !host->failed;
    assert_int_equal(host->send_count, accepted ? 1 : 0);
    assert_true(accepted || host->fail_reason == SINK_REASON_STATE);
    host_fini(host);
    return accepted;
}

static struct bytes seal(uint8_t data[sizeof(STORED)])
{
    struct byte_writer checksum;
    byte_writer_init(&checksum, data + sizeof(STORED) - 4, 4);
    byte_writer_u32_be(&checksum, digest_checksum((struct bytes){data, sizeof(STORED) - 4}));
    return (struct bytes){data, sizeof(STORED)};
}

static void version_1_is_read_and_any_damage_is_refused(void **state)
{
    (void)state;
    uint8_t data[] = STORED;
    assert_true(is_accepted(seal(data)));
    for (size_t i = 0; i < sizeof(data); i++) {
        assert_false(is_accepted((struct bytes){data, i}));
        data[i] ^= 1;
        assert_false(is_accepted((struct bytes){data, sizeof(data)}));
        data[i] ^= 1;
    }
}

static void a_valid_checksum_does_not_excuse_a_broken_guard(void **state)
{
    (void)state;
    static const uint8_t changes[][2] = {
        {1, 2},       /* another version */
        {'g', 'm'},   /* data in the marker family */
        {'m', 'n'},   /* the predicate tests another family */
        {'0', '9'},   /* or another marker */
        {0x2a, 0x22}, /* the true branch writes */
    };
    for (size_t i = 0; i < ARRAY_COUNT(changes); i++) {
        uint8_t data[] = STORED;
        uint8_t *place = memchr(data, changes[i][0], sizeof(data));
        CHECK(place != NULL);
        *place = changes[i][1];
        assert_false(is_accepted(seal(data)));
    }
}

static void what_bigtable_would_reject_is_not_staged(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_init(&fixture, &bigtable_exactly_once);
    fixture.options[BIGTABLE_STAGED_MARKER_FAMILY].text = BYTES_LITERAL("my.markers");
    struct host *host = fixture_open(&fixture, &bigtable_staged_writer);
    host_record(host, 1, "k", "v");
    host_barrier(host, 1);
    assert_true(is_accepted(host->committables->data));
    fixture.timestamp = 1500;
    host_record(host, 2, "k", "v");
    host_assert_failed(host, SINK_REASON_REJECTED, "truncate_timestamps");
    host_fini(host);
}

TEST_MAIN(bigtable_committable,
          TEST(version_1_is_read_and_any_damage_is_refused),
          TEST(a_valid_checksum_does_not_excuse_a_broken_guard),
          TEST(what_bigtable_would_reject_is_not_staged))

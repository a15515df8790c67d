/* The built-in sinks restore the states that the encoders of earlier releases wrote.
 *
 * link: sinks/bigquery/frames sinks/cloudtasks/envelope sinks/cloudtasks/identity
 * link: sinks/generic/unit_frame
 */
#include "sinks/base/test.h"
#include "sinks/bigquery/frames.h"
#include "sinks/cloudtasks/envelope.h"
#include "sinks/generic/unit_frame.h"
#include "sinks/port/bigquery.h"

#include <stdio.h>

#define STORED(release, name) "tools/compat/" release "/states/" name ".state"
#define TABLE                 "projects/p/datasets/shop/tables/orders"
#define STATE_SIZE_MAX        512u

static struct bytes read_state(const char *path, uint8_t data[STATE_SIZE_MAX])
{
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    const size_t size = fread(data, 1, STATE_SIZE_MAX, file);
    assert_int_equal(fclose(file), 0);
    return (struct bytes){data, size};
}

static void a_bigquery_stream_keeps_its_offsets(void **state)
{
    (void)state;
    uint8_t data[STATE_SIZE_MAX];
    struct bigquery_piece piece;
    struct bytes stored = read_state(STORED("0.1", "bigquery-writer"), data);
    assert_int_equal(bigquery_piece_decode(stored, &piece), ERR_OK);
    assert_true(bytes_equal(piece.table, BYTES_LITERAL(TABLE)));
    assert_true(bytes_equal(piece.stream, BYTES_LITERAL(TABLE "/streams/s1")));
    assert_int_equal(piece.next_offset, 41);
    assert_int_equal(piece.checkpoint, 7);

    struct bigquery_committable committable;
    stored = read_state(STORED("0.1", "bigquery-committable"), data);
    assert_int_equal(bigquery_committable_decode(stored, &committable), ERR_OK);
    assert_true(bytes_equal(committable.stream, BYTES_LITERAL(TABLE "/streams/s1")));
    assert_int_equal(committable.offset, 40);
}

/* Under other names, a restored commit would not find the copy that it has already made. */
static void a_staged_file_keeps_the_names_of_its_release(void **state)
{
    (void)state;
    const char *const paths[] = {STORED("0.1", "bigquery-file"), STORED("0.10", "bigquery-file")};
    for (size_t i = 0; i < ARRAY_COUNT(paths); i++) {
        uint8_t data[STATE_SIZE_MAX];
        struct staged_file file;
        assert_int_equal(bigquery_file_decode(read_state(paths[i], data), &file), ERR_OK);
        assert_true(bytes_equal(file.uri, BYTES_LITERAL("gs://staging/orders.avro")));
        assert_int_equal(file.rows, 41);
        assert_int_equal(file.format, BIGQUERY_AVRO);
        assert_int_equal(file.old_names, i == 0);
    }
}

static void a_staged_task_keeps_its_name_and_deadline(void **state)
{
    (void)state;
    uint8_t data[STATE_SIZE_MAX];
    struct envelope envelope;
    const struct bytes stored = read_state(STORED("0.1", "cloudtasks-envelope"), data);
    assert_int_equal(envelope_decode(stored, &envelope), ERR_OK);
    assert_true(bytes_equal(
        envelope.name,
        BYTES_LITERAL("projects/p/locations/l/queues/orders/tasks/"
                      "0bafe22156d2698c143b86040446d366ead863ba600d5c924f3d15c786ef4057")));
    assert_int_equal(envelope.deadline_ms, 61000);
}

static void a_transaction_keeps_its_unit(void **state)
{
    (void)state;
    uint8_t data[STATE_SIZE_MAX];
    struct unit_frame frame;
    const struct bytes stored = read_state(STORED("0.1", "generic-unit"), data);
    assert_int_equal(unit_frame_decode(stored, &frame), ERR_OK);
    assert_true(bytes_equal(frame.unit, BYTES_LITERAL("0123456789abcdef0123456789abcdef")));
    assert_int_equal(frame.sequence, 7);
    assert_int_equal(frame.rows, 41);
}

TEST_MAIN(stored_states,
          TEST(a_bigquery_stream_keeps_its_offsets),
          TEST(a_staged_file_keeps_the_names_of_its_release),
          TEST(a_staged_task_keeps_its_name_and_deadline),
          TEST(a_transaction_keeps_its_unit))

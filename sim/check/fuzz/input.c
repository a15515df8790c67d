#include "sim/check/fuzz/input.h"

#include "scenarios/read/services/catalogue.h"

#include <string.h>

void fuzz_input_read(struct bytes input, struct probe *probe)
{
    struct byte_reader reader;
    byte_reader_init(&reader, input);
    memset(probe, 0, sizeof *probe);
    probe->is_fuzzed = true;
    probe->seed = byte_reader_u64_le(&reader);
    probe->identity = byte_reader_u64_le(&reader);
    probe->is_seeded = byte_reader_u8(&reader) != 0;
    probe->change_count = byte_reader_u8(&reader) % (PROBE_CHANGES_MAX + 1);
    for (uint32_t i = 0; i < probe->change_count; i++) {
        struct pick_change *change = &probe->changes[i];
        change->index = byte_reader_u32_le(&reader);
        change->pick.alternative = byte_reader_u32_le(&reader);
        change->pick.steps = byte_reader_u64_le(&reader);
    }
    struct tape tape = {.entries = probe->choices, .capacity = fuzz_input_choices_max};
    if (!probe->is_seeded) {
        tape_read_fuzz(
            byte_reader_bytes(&reader, byte_reader_left(&reader)), catalogue_registry(), &tape);
    }
    probe->choice_count = tape.count;
}

void fuzz_input_write(struct probe *probe, struct byte_writer *writer)
{
    byte_writer_u64_le(writer, probe->seed);
    byte_writer_u64_le(writer, probe->identity);
    byte_writer_u8(writer, probe->is_seeded ? 1 : 0);
    byte_writer_u8(writer, narrow_u8(probe->change_count));
    for (uint32_t i = 0; i < probe->change_count; i++) {
        byte_writer_u32_le(writer, probe->changes[i].index);
        byte_writer_u32_le(writer, probe->changes[i].pick.alternative);
        byte_writer_u64_le(writer, probe->changes[i].pick.steps);
    }
    struct tape tape = probe_tape(probe);
    tape.count = tape.count < fuzz_input_choices_max ? tape.count : fuzz_input_choices_max;
    if (!probe->is_seeded) {
        tape_write_fuzz(&tape, catalogue_registry(), writer);
    }
    CHECK(!writer->overflowed);
}

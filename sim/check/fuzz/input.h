/* An input of the fuzzer is a probe in binary: a seed's scenario, changes to its settings, and the choices.
 *
 * It has the seed (8 bytes, little-endian), the identity (8), whether that draws the choices (1), the number of
 * changes (1), the changes (pick 4, alternative 4, steps 8), and a tape as tape_write_fuzz writes it.
 * Any bytes are an input, so a corpus stays usable when the program's options or sinkproof's rules change. */
#ifndef SIM_CHECK_FUZZ_INPUT_H
#define SIM_CHECK_FUZZ_INPUT_H

#include "sim/check/stages/probe.h"

/* So many fit into an input, beside all changes. */
constexpr uint32_t fuzz_input_choices_max = 1900;

/* Fill a probe, apart from its name. Bytes that are missing count as zeros. */
void fuzz_input_read(struct bytes input, struct probe *probe);

/* The writer needs room for fuzzer_input_max bytes. Choices beyond the maximum are left out. */
void fuzz_input_write(struct probe *probe, struct byte_writer *writer);

#endif

/* link: product */
#include "sim/process/child/program.h"

#include "sim/os/files.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <link.h>
#include <string.h>

struct image {
    ElfW(Ehdr) header;
    ElfW(Phdr) segment;
    char content[32];
};

static struct image image_of(uint16_t file_type, uint32_t segment_type, struct bytes content)
{
    struct image image = {
        .header = {.e_type = file_type,
                   .e_phoff = offsetof(struct image, segment),
                   .e_phentsize = sizeof(image.segment),
                   .e_phnum = 1},
        .segment = {.p_type = segment_type,
                    .p_offset = offsetof(struct image, content),
                    .p_filesz = content.size},
    };
    memcpy(image.header.e_ident, ELFMAG, SELFMAG);
    memcpy(image.content, content.data, content.size);
    return image;
}

static enum program_kind kind_of(struct image image)
{
    return program_kind_of((struct bytes){(const uint8_t *)&image, sizeof(image)});
}

static void each_kind_is_told_apart(void **state)
{
    (void)state;
    const struct bytes go_note = BYTES_LITERAL("\4\0\0\0\123\0\0\0\4\0\0\0Go\0\0");
    const struct bytes gnu_note = BYTES_LITERAL("\4\0\0\0\24\0\0\0\3\0\0\0GNU\0");
    assert_int_equal(kind_of(image_of(ET_EXEC, PT_NOTE, go_note)), PROGRAM_GO);
    assert_int_equal(kind_of(image_of(ET_EXEC, PT_NOTE, gnu_note)), PROGRAM_STATIC);
    assert_int_equal(kind_of(image_of(ET_DYN, PT_NOTE, gnu_note)), PROGRAM_RELOCATABLE);
    assert_int_equal(
        kind_of(image_of(ET_DYN, PT_INTERP, BYTES_LITERAL("/lib/ld-musl-x86_64.so.1"))),
        PROGRAM_MUSL);
    assert_int_equal(program_kind_of(BYTES_LITERAL("#!/bin/sh\n")), PROGRAM_UNKNOWN);

    struct text_pool pool = {0};
    struct bytes shell = {0};
    assert_int_equal(file_read(&pool, program_on_path(&pool, "sh"), &shell), ERR_OK);
    assert_int_equal(program_kind_of(shell), PROGRAM_GLIBC);
    assert_null(program_refusal(&pool, "sh"));
    text_pool_fini(&pool);
}

static void damage_outside_the_path_never_makes_a_program_musl(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 20000; seed++) {
        struct image image = image_of(ET_DYN, PT_INTERP, BYTES_LITERAL("/lib64/ld-linux.so.2"));
        for (uint64_t i = 0; i < 3; i++) {
            const uint64_t draw = digest_fold(digest_mix(seed), i);
            ((uint8_t *)&image)[(draw >> 32) % offsetof(struct image, content)] = (uint8_t)draw;
        }
        const size_t size = sizeof(image) - (seed % 4 == 0 ? seed % sizeof(image) : 0);
        assert_int_not_equal(program_kind_of((struct bytes){(const uint8_t *)&image, size}),
                             PROGRAM_MUSL);
    }
}

TEST_MAIN(program,
          cmocka_unit_test(each_kind_is_told_apart),
          cmocka_unit_test(damage_outside_the_path_never_makes_a_program_musl))

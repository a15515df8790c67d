/* Tells from a program's file whether it loads the shim, and makes its calls through the C library. */
#ifndef SIM_GUEST_SHIM_PROGRAM_KIND_H
#define SIM_GUEST_SHIM_PROGRAM_KIND_H

#include <link.h>
#include <stdbool.h>
#include <string.h>

/* Linkers put the interpreter's path and the notes into the first page. */
#define PROGRAM_START_SIZE 8192u

enum program_kind {
    PROGRAM_UNKNOWN = 0, /* a script, or no program of this machine */
    PROGRAM_GLIBC,
    PROGRAM_GO,
    PROGRAM_MUSL,
    PROGRAM_STATIC,
    PROGRAM_RELOCATABLE, /* a library, or a static program that is position-independent */
};

static inline bool program_segment_has(const uint8_t *start,
                                       size_t size,
                                       const ElfW(Phdr) * segment,
                                       const char *text,
                                       size_t text_size)
{
    const bool is_inside =
        segment->p_offset < size && segment->p_filesz <= size - segment->p_offset;
    for (size_t at = 0; is_inside && at + text_size <= segment->p_filesz; at++) {
        if (memcmp(start + segment->p_offset + at, text, text_size) == 0) {
            return true;
        }
    }
    return false;
}

/* From the first bytes of the file. */
static inline enum program_kind program_kind_read(const uint8_t *start, size_t size)
{
    ElfW(Ehdr) header;
    if (size < sizeof header || memcmp(start, ELFMAG, SELFMAG) != 0) {
        return PROGRAM_UNKNOWN;
    }
    memcpy(&header, start, sizeof header);
    ElfW(Phdr) segment;
    if (header.e_phentsize != sizeof segment || header.e_phnum == 0 || header.e_phoff >= size ||
        header.e_phnum * sizeof segment > size - header.e_phoff) {
        return PROGRAM_UNKNOWN;
    }
    enum program_kind kind = header.e_type == ET_EXEC ? PROGRAM_STATIC : PROGRAM_RELOCATABLE;
    for (size_t i = 0; i < header.e_phnum; i++) {
        memcpy(&segment, start + header.e_phoff + i * sizeof segment, sizeof segment);
        if (segment.p_type == PT_NOTE &&
            program_segment_has(start, size, &segment, "\0Go\0", sizeof "\0Go\0")) {
            return PROGRAM_GO;
        }
        if (segment.p_type == PT_INTERP) {
            kind = program_segment_has(start, size, &segment, "ld-musl", strlen("ld-musl"))
                       ? PROGRAM_MUSL
                       : PROGRAM_GLIBC;
        }
    }
    return kind;
}

static inline bool program_kind_is_foreign(enum program_kind kind)
{
    return kind > PROGRAM_GLIBC;
}

#endif

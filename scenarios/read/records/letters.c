#include "scenarios/read/records/letters.h"

#include "sim/os/words.h"

#include <ctype.h>

static bool splits_number(struct bytes text, size_t at)
{
    return at > 0 && at < text.size && isdigit(text.data[at - 1]) && isdigit(text.data[at]);
}

static bool contains(struct bytes text, struct bytes key)
{
    for (size_t at = words_find(text, key, 0); at < text.size; at = words_find(text, key, at + 1)) {
        if (!splits_number(text, at) && !splits_number(text, at + key.size)) {
            return true;
        }
    }
    return false;
}

void letters_consider(struct letter_search *search, record_id id, struct bytes key, bool is_bad)
{
    const uint64_t rank = (uint64_t)is_bad << 32 | key.size;
    if (key.size >= LETTER_KEY_MIN && rank > search->rank && contains(search->letter, key)) {
        search->record = id;
        search->rank = rank;
    }
}

/* The ordered index against an array of flags.
 */
#include "models/tree.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define COUNT 200u

static void searches_agree_with_an_array_after_any_changes(void **state)
{
    (void)state;
    uint8_t keys[COUNT];
    struct tree_node nodes[COUNT];
    bool present[COUNT] = {false};
    struct tree tree = {0};
    for (uint32_t i = 0; i < COUNT; i++) {
        keys[i] = (uint8_t)i;
        nodes[i].key = (struct bytes){&keys[i], 1};
    }
    for (uint64_t step = 0; step < 1000; step++) {
        const uint64_t changed = digest_fold(1, step) % COUNT;
        (present[changed] ? tree_remove : tree_insert)(&tree, &nodes[changed]);
        present[changed] = !present[changed];
        const struct tree_node *next = NULL;
        for (uint32_t i = COUNT; i-- > 0;) {
            assert_ptr_equal(tree_after(&tree, nodes[i].key), next);
            next = present[i] ? &nodes[i] : next;
            assert_ptr_equal(tree_from(&tree, nodes[i].key), next);
            assert_ptr_equal(tree_find(&tree, nodes[i].key), present[i] ? next : NULL);
        }
    }
}

TEST_MAIN(tree, TEST(searches_agree_with_an_array_after_any_changes))

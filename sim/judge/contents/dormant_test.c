/* A large setup costs a holding only for the rows that the worker touches.
 *
 * link: product
 */
#include "sim/judge/contents/holdings.h"
#include "sinks/base/test.h"

static const struct holding *
change(struct holdings *holdings, uint32_t object, const char *value_or_null, uint32_t request)
{
    struct text_pool texts = {0};
    const struct bytes name = bytes_of_text(text_format(&texts, "gs://b/%u", object));
    const struct holding *holding = holdings_see_change(
        holdings,
        (struct holdings_site){
            .form = &stored_storage, .resource = name, .position = holdings->change_count + 1},
        &(struct audit_change){.value = bytes_of_text(value_or_null == NULL ? "" : value_or_null),
                               .is_removal = value_or_null == NULL,
                               .request_or_null = &(struct model_request){.request = request}});
    text_pool_fini(&texts);
    return holding;
}

static struct holdings *with_large_setup(void)
{
    struct holdings *holdings = holdings_create(1);
    for (uint32_t i = 1; i <= 2 * HOLDINGS_GIVEN_MAX; i++) {
        assert_int_equal(change(holdings, i, "{\"cents\":7}", 0) != NULL, i < HOLDINGS_GIVEN_MAX);
    }
    return holdings;
}

static void a_write_or_deletion_finds_what_was_in_its_place(void **state)
{
    (void)state;
    struct holdings *holdings = with_large_setup();
    const struct holding *written = change(holdings, HOLDINGS_GIVEN_MAX + 1, "{\"cents\":9}", 1);
    const struct holding *given = holdings->woken_or_null;
    assert_ptr_equal(written->earlier_or_null, given);
    assert_ptr_equal(given->replaced_by_or_null, written);
    assert_int_equal(given->request, 0);
    assert_int_equal(given->written_at, HOLDINGS_GIVEN_MAX + 1);
    assert_bytes_equal(given->parts.whole, BYTES_LITERAL("{\"cents\":7}"));
    assert_true(change(holdings, HOLDINGS_GIVEN_MAX + 2, NULL, 2)->is_deletion);
    holdings_destroy(holdings);
}

static void an_untouched_place_is_known_after_the_run(void **state)
{
    (void)state;
    struct holdings *touched = with_large_setup();
    struct holdings *untouched = with_large_setup();
    holdings_end(untouched);
    assert_true(
        holdings_have_place(untouched, change(touched, HOLDINGS_GIVEN_MAX + 1, "{}", 1)->place));
    assert_false(holdings_have_place(untouched, change(touched, 0, "{}", 2)->place));
    holdings_destroy(touched);
    holdings_destroy(untouched);
}

TEST_MAIN(dormant,
          TEST(a_write_or_deletion_finds_what_was_in_its_place),
          TEST(an_untouched_place_is_known_after_the_run))

/* A large setup costs a stored version only for the rows that the worker touches.
 *
 * link: product
 */
#include "sim/judge/decode/observed_run.h"
#include "sinks/base/test.h"

static const struct stored_version *
change(struct observed_run *observed, uint32_t object, const char *value_or_null, uint32_t request)
{
    struct text_pool texts = {0};
    const struct bytes name = bytes_of_text(text_format(&texts, "gs://b/%u", object));
    const struct stored_version *version = observed_see_change(
        observed,
        (struct change_site){
            .form = &stored_storage, .resource = name, .position = observed->change_count + 1},
        &(struct audit_change){.value = bytes_of_text(value_or_null == NULL ? "" : value_or_null),
                               .is_removal = value_or_null == NULL,
                               .request_or_null = &(struct model_request){.request = request}});
    text_pool_fini(&texts);
    return version;
}

static struct observed_run *with_large_setup(void)
{
    struct observed_run *observed = observed_create(1);
    for (uint32_t i = 1; i <= 2 * OBSERVED_GIVEN_MAX; i++) {
        assert_int_equal(change(observed, i, "{\"cents\":7}", 0) != NULL, i < OBSERVED_GIVEN_MAX);
    }
    return observed;
}

static void a_write_or_deletion_finds_what_was_in_its_place(void **state)
{
    (void)state;
    struct observed_run *observed = with_large_setup();
    const struct stored_version *written =
        change(observed, OBSERVED_GIVEN_MAX + 1, "{\"cents\":9}", 1);
    const struct stored_version *given = observed->woken_or_null;
    assert_ptr_equal(written->earlier_or_null, given);
    assert_ptr_equal(given->replaced_by_or_null, written);
    assert_int_equal(given->request, 0);
    assert_int_equal(given->written_at, OBSERVED_GIVEN_MAX + 1);
    assert_bytes_equal(given->rows.whole, BYTES_LITERAL("{\"cents\":7}"));
    assert_true(change(observed, OBSERVED_GIVEN_MAX + 2, NULL, 2)->is_deletion);
    observed_destroy(observed);
}

static void an_untouched_place_is_known_after_the_run(void **state)
{
    (void)state;
    struct observed_run *touched = with_large_setup();
    struct observed_run *untouched = with_large_setup();
    observed_end(untouched);
    assert_true(
        observed_have_place(untouched, change(touched, OBSERVED_GIVEN_MAX + 1, "{}", 1)->place));
    assert_false(observed_have_place(untouched, change(touched, 0, "{}", 2)->place));
    observed_destroy(touched);
    observed_destroy(untouched);
}

static void a_place_wakes_with_all_its_changes(void **)
{
    struct observed_run *observed = with_large_setup();
    assert_null(change(observed, OBSERVED_GIVEN_MAX + 1, NULL, 0));
    assert_null(change(observed, OBSERVED_GIVEN_MAX + 1, NULL, 1));
    assert_true(observed->woken_or_null->is_gone);
    assert_non_null(change(observed, 1, "{}", 2)->earlier_or_null);
    observed_destroy(observed);
}

/* A model first names a value, and then reports its effect by that name. */
static void a_value_is_found_by_its_name(void **)
{
    const struct stored_form *const forms[] = {&stored_bigquery, &stored_kafka};
    const struct model_effect effect = {WORLD_CREATED,
                                        .request_or_null = &(struct model_request){.request = 1}};
    struct observed_run *observed = with_large_setup();
    for (uint32_t i = 0; i < 3; i++) {
        const struct change_site site = {forms[i % 2], BYTES_LITERAL("t"), 9000 + i, 0};
        const struct bytes value = i == 2 ? BYTES_LITERAL("{}") : BYTES_LITERAL("{\"a\":1}");
        if (i == 2) {
            observed_end(observed);
        }
        observed_name_value(observed, observed_open(observed, site.form, value), 7 + i);
        assert_bytes_equal(observed_see_effect(observed, site, &effect, 7 + i)->rows.whole, value);
    }
    observed_destroy(observed);
}

static void a_named_value_of_the_setup_is_kept_once(void **)
{
    struct observed_run *observed = with_large_setup();
    const struct bytes value = BYTES_LITERAL("{\"a\":1}");
    observed_name_value(observed, observed_open(observed, &stored_storage, value), 7);
    assert_null(change(observed, 0, "{\"a\":1}", 0));
    assert_bytes_equal(change(observed, 0, "{}", 1)->earlier_or_null->rows.whole, value);
    observed_destroy(observed);
}

TEST_MAIN(dormant,
          TEST(a_place_wakes_with_all_its_changes),
          TEST(a_value_is_found_by_its_name),
          TEST(a_named_value_of_the_setup_is_kept_once),
          TEST(a_write_or_deletion_finds_what_was_in_its_place),
          TEST(an_untouched_place_is_known_after_the_run))

/* Every modelled clause of every model has a test (models/clause_testkit.h). The clauses that all
 * services share (models/rpc_clauses.def) are tested here, against every model.
 *
 * link: product models/clause_testkit
 */
#include "models/clause_probe.h"
#include "models/clause_testkit.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/os/files.h"
#include "sinks/base/test.h"

#include <jansson.h>

#include <string.h>

#define FOLDER_MAX 64

/* The ids that the TEST_MAIN of a source lists, each between spaces. */
static const char *listed_in(struct text_pool *texts, const char *source)
{
    static const char opening[] = "TEST_CLAUSES(\"";
    const char *ids = " ";
    const char *at = strstr(source, "\nTEST_MAIN(");
    while (at != NULL && (at = strstr(at, opening)) != NULL) {
        at += strlen(opening);
        ids = text_format(texts, "%s%.*s ", ids, (int)strcspn(at, "\""), at);
    }
    return ids;
}

static const char *listed_in_file(struct text_pool *texts, const char *path)
{
    struct bytes content = {0};
    assert_int_equal(file_read(texts, path, &content), ERR_OK);
    return listed_in(texts,
                     text_format(texts, "%.*s", (int)content.size, (const char *)content.data));
}

static const char *listed_in_tree(struct text_pool *texts)
{
    const char *ids = listed_in_file(texts, __FILE__);
    const char *folders[FOLDER_MAX] = {"models"};
    size_t folder_count = 1;
    for (size_t i = 0; i < folder_count; i++) {
        const char *const *names = NULL;
        const size_t count = folder_names(texts, folders[i], &names);
        for (size_t k = 0; k < count; k++) {
            const char *path = text_format(texts, "%s/%s", folders[i], names[k]);
            const char *ending = strrchr(path, '_');
            if (folder_is_readable(path)) {
                assert_true(folder_count < FOLDER_MAX);
                folders[folder_count++] = path;
            } else if (ending != NULL && strcmp(ending, "_test.c") == 0) {
                ids = text_format(texts, "%s%s", ids, listed_in_file(texts, path));
            }
        }
    }
    return ids;
}

static void every_modelled_clause_has_a_test(void **state)
{
    struct text_pool texts = {0};
    const char *listed = listed_in_tree(&texts);
    uint32_t missing = 0;
    (void)state;
    for (size_t i = 0; i < catalogue_model_count; i++) {
        const struct model_type *type = catalogue_models[i];
        for (size_t k = 0; k < type->clause_count; k++) {
            const struct clause *clause = &type->clauses[k];
            if (clause->not_modelled_or_null == NULL &&
                strstr(listed, text_format(&texts, " %s ", clause->id)) == NULL) {
                print_error("%s: no TEST_CLAUSES lists %s\n", type->name, clause->id);
                missing++;
            }
        }
    }
    text_pool_fini(&texts);
    assert_int_equal(missing, 0);
}

/* Reports and `list clauses` look a clause up by its id alone. */
static void models_agree_on_the_sentence_of_an_id(void **state)
{
    json_t *sentences = json_object();
    (void)state;
    for (size_t i = 0; i < catalogue_model_count; i++) {
        for (size_t k = 0; k < catalogue_models[i]->clause_count; k++) {
            const struct clause *clause = &catalogue_models[i]->clauses[k];
            const char *earlier = json_string_value(json_object_get(sentences, clause->id));
            assert_string_equal(clause->sentence, earlier != NULL ? earlier : clause->sentence);
            json_object_set_new(sentences, clause->id, json_string(clause->sentence));
        }
    }
    json_decref(sentences);
}

static void applies_one_clause(void **state)
{
    (void)state;
    CLAUSE_APPLIES("ZZ-10 ZZ-2");
}

static void a_test_that_misses_its_clause_is_found(void **state)
{
    (void)state;
    assert_int_equal(clause_test_missed(&(struct clause_test){"ZZ-2", applies_one_clause}).size, 0);
    assert_bytes_equal(clause_test_missed(&(struct clause_test){"ZZ-2 ZZ-1", applies_one_clause}),
                       BYTES_LITERAL("ZZ-1"));
}

static bool takes_effect(enum fate_action action)
{
    return action == FATE_DELIVERED || action == FATE_ANSWER_LOST || action == FATE_APPLIED_LATER ||
           action == FATE_AMBIGUOUS || action == FATE_DUPLICATED || action == FATE_CUT_APPLIED;
}

static bool is_ambiguous(enum port_code code)
{
    return code == PORT_UNAVAILABLE || code == PORT_DEADLINE_EXCEEDED || code == PORT_CANCELLED ||
           code == PORT_UNKNOWN || code == PORT_INTERNAL;
}

/* A call that took effect is never answered with a code that says it had none, and no injected
 * failure has a status that blames the request. Only the adversary profile may break these rules. */
static void check_menu(const struct fate_menu *menu)
{
    for (uint32_t i = 0; i < menu->site->outcome_count; i++) {
        const enum port_code code = (enum port_code)menu->fates[i].code;
        const char *clause = menu->site->outcomes[i].clause;
        if (clause != NULL && strstr(clause, "adversary") == clause) {
            continue;
        }
        if (code == PORT_INVALID_ARGUMENT && menu->fates[i].action != FATE_WRAPPED) {
            fail_msg("%s: %s", menu->site->name, menu->site->outcomes[i].name);
        }
        CLAUSE_APPLIES("X-01");
        if (takes_effect((enum fate_action)menu->fates[i].action) && code != PORT_OK &&
            menu->method->kind == PORT_UNARY && !is_ambiguous(code)) {
            fail_msg("%s: %s", menu->site->name, menu->site->outcomes[i].name);
        }
        CLAUSE_APPLIES(clause);
    }
}

static void call_fates_keep_the_meaning_of_status_codes(void **state)
{
    (void)state;
    for (size_t i = 0; i < catalogue_model_count; i++) {
        for (size_t k = 0; k < catalogue_models[i]->fate_count; k++) {
            check_menu(&catalogue_models[i]->fates[k]);
        }
    }
}

TEST_MAIN(clauses,
          TEST(every_modelled_clause_has_a_test),
          TEST(models_agree_on_the_sentence_of_an_id),
          TEST(a_test_that_misses_its_clause_is_found),
          TEST_CLAUSES("X-01 X-03 X-04 X-05 X-16", call_fates_keep_the_meaning_of_status_codes))

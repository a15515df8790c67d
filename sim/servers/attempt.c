/* A request may meet a failure of the catalogue, or else a fault of the relay's own sites: a transient
 * error of a write or of single items, a lost commit, or a server that is killed. */
#include "sim/servers/attempt.h"

#include "models/failures/catalogue.h"
#include "models/freedoms.h"
#include "models/wire/frames/http.h"
#include "models/wire/frames/messages.h"
#include "scenarios/read/services/server/model.h"
#include "sim/core/outputs.h"

/* The constants of the sites and of their outcomes. */
/* clang-format off */
enum {
#include "models/as_site_constants.def"
#include "scenarios/read/services/server/sites.def"
};
#include "models/as_outcome_constants.def"
#include "scenarios/read/services/server/sites.def"
#include "models/as_end.def"
/* clang-format on */

static uint32_t pick(struct attempt *attempt, uint32_t site, uint32_t wanted)
{
    return target_pick(attempt->target, &relay_model.sites[site], wanted);
}

static void
note(struct attempt *attempt, uint32_t site, uint32_t outcome, const struct failure *failure)
{
    const struct model_env *env = &attempt->target->env;
    const enum fault_kind kind = (enum fault_kind)relay_model.sites[site].outcomes[outcome].kind;
    failure_identify(env->world, failure);
    model_note_partial_fault(env, attempt->origin, kind, PORT_UNAVAILABLE);
}

static const struct failure *closing_of(const struct attempt *attempt)
{
    return failure_named(relay_service.name,
                         attempt->loses_response ? "closed_applied" : "closed_not_applied");
}

/* --- items ------------------------------------------------------------------------------------- */

static bool is_like(struct item_list list, uint32_t index, uint32_t other)
{
    const uint64_t identity = list.items[index].identity;
    return index == other || (identity != 0 && identity == list.items[other].identity);
}

/* A server refuses the writes of one shard together, so those of one document keep their order. */
static bool is_throttled(struct item_list list, uint32_t index, uint32_t outcome)
{
    const uint64_t identity = list.items[index].identity;
    return outcome == ITEMS_FIRST       ? is_like(list, index, 0)
           : outcome == ITEMS_LAST      ? is_like(list, index, list.count - 1)
           : outcome == ITEMS_ALTERNATE ? (identity == 0 ? index : identity >> 1) % 2 == 0
                                        : outcome == ITEMS_ALL;
}

/* A failure of the catalogue hits the middle item. */
static void draw_items(struct attempt *attempt, struct item_list *list)
{
    list->failure_or_null = failure_draw(attempt->target->env.world, AT_ITEMS);
    const bool hits_middle = list->failure_or_null != NULL;
    const uint32_t outcome = hits_middle ? ITEMS_NONE : pick(attempt, SITE_ITEMS, CHOICE_ALL);
    if (outcome != ITEMS_NONE) {
        list->failure_or_null = failure_named(attempt->protocol->name, "item_throttled");
        note(attempt, SITE_ITEMS, outcome, list->failure_or_null);
    }
    for (uint32_t i = 0; i < list->count; i++) {
        if (hits_middle ? is_like(*list, i, list->count / 2) : is_throttled(*list, i, outcome)) {
            list->items[i].fate = ITEM_FAILED;
        }
    }
}

/* Returns what the server gets. */
static struct bytes fail_items(struct attempt *attempt)
{
    const struct protocol *protocol = attempt->protocol;
    if (protocol->items_of == NULL) {
        return attempt->request;
    }
    struct item_list list = protocol->items_of(&attempt->texts, attempt->request);
    if (list.count > 0 && attempt->failure_or_null == NULL) {
        draw_items(attempt, &list);
    }
    const struct model_env *env = &attempt->target->env;
    for (uint32_t i = 0; i < list.count; i++) {
        struct item *item = &list.items[i];
        if (item->fate == ITEM_SENT && item->row.size > 0 && outputs_may_reject(env) &&
            outputs_rejects(env, item->destination, item->row)) {
            item->fate = ITEM_REJECTED;
        }
        attempt->items = item->fate == ITEM_SENT ? attempt->items : list;
    }
    return attempt->items.count == 0
               ? attempt->request
               : protocol->without_items(&attempt->texts, attempt->request, list);
}

/* --- the way there ----------------------------------------------------------------------------- */

static struct injection inject(struct attempt *attempt, const struct failure *failure)
{
    attempt->failure_or_null = failure;
    attempt->ends_session = (failure->traits & FAILURE_ENDS_SESSION) != 0;
    if (failure->effect != APPLIED_NO) {
        return (struct injection){.request = fail_items(attempt)};
    }
    if (attempt->ends_session || attempt->protocol->stand_in == NULL) {
        return (struct injection){0};
    }
    return attempt->protocol->stand_in(
        &attempt->texts, attempt->dialogue, attempt->request, failure);
}

static struct injection risk_write(struct attempt *attempt, uint32_t site)
{
    const char *transient = attempt->dialogue->exchange.transient_or_null;
    const uint32_t unwanted =
        (transient != NULL ? 0 : 1u << WRITE_FAILS) | (attempt->may_kill ? 0 : 1u << WRITE_KILLED);
    const uint32_t outcome = pick(attempt, site, ~unwanted);
    if (outcome == WRITE_RUNS) {
        return (struct injection){.request = fail_items(attempt)};
    }
    if (outcome == WRITE_FAILS) {
        const struct failure *failure = failure_named(attempt->protocol->name, transient);
        note(attempt, site, outcome, failure);
        return inject(attempt, failure);
    }
    attempt->loses_response = outcome == WRITE_LOST_AFTER;
    attempt->kills_before = outcome == WRITE_KILLED;
    note(attempt, site, outcome, closing_of(attempt));
    return (struct injection){.request = attempt->request};
}

static void risk_commit(struct attempt *attempt)
{
    const uint32_t kills = 1u << COMMIT_KILLED_BEFORE | 1u << COMMIT_KILLED_AFTER;
    const uint32_t outcome = pick(attempt, SITE_COMMIT, attempt->may_kill ? CHOICE_ALL : ~kills);
    attempt->kills_before = outcome == COMMIT_KILLED_BEFORE;
    attempt->kills_after = outcome == COMMIT_KILLED_AFTER;
    attempt->is_lost = outcome == COMMIT_LOST_BEFORE;
    attempt->loses_response = outcome == COMMIT_LOST_AFTER || attempt->kills_after;
    if (outcome != COMMIT_SUCCEEDS) {
        note(attempt, SITE_COMMIT, outcome, closing_of(attempt));
    }
}

static struct injection draw(struct attempt *attempt)
{
    const struct exchange *exchange = &attempt->dialogue->exchange;
    const struct failure *failure =
        failure_draw(attempt->target->env.world, exchange->place | attempt->further_places);
    if (failure != NULL) {
        return inject(attempt, failure);
    }
    if (exchange->kind == REQUEST_WRITE) {
        return risk_write(attempt, SITE_WRITE);
    }
    if (exchange->kind == REQUEST_OTHER && exchange->sql_call == SQL_WRITE) {
        return risk_write(attempt, SITE_STATEMENT);
    }
    if (exchange->kind == REQUEST_COMMIT) {
        risk_commit(attempt);
    }
    return (struct injection){.request = attempt->request};
}

static void enter(const struct attempt *attempt)
{
    const struct model_env *env = &attempt->target->env;
    const struct failure_call call = {.destination = attempt->protocol->name,
                                      .name = attempt->dialogue->exchange.call,
                                      .request = attempt->origin->request,
                                      .service = narrow_u16(env->service),
                                      .sender = attempt->origin->sender,
                                      .connection = attempt->origin->stream};
    failure_enter(env->world, &call);
}

bool attempt_misses_writes(struct attempt *attempt)
{
    const struct model_env *env = &attempt->target->env;
    enter(attempt);
    const bool misses = pick(attempt, SITE_SEARCH, CHOICE_ALL) == SEARCH_STALE;
    if (misses) {
        model_note_partial_fault(env, attempt->origin, FAULT_SERVICE, PORT_OK);
    }
    failure_leave(env->world);
    return misses;
}

struct injection attempt_start(struct attempt *attempt)
{
    const struct protocol *protocol = attempt->protocol;
    const struct model_env *env = &attempt->target->env;
    struct dialogue *dialogue = attempt->dialogue;
    dialogue->exchange = (struct exchange){0};
    protocol->classify(dialogue, attempt->request);
    struct injection sent = {0};
    if (protocol->follow_up == NULL ||
        !protocol->follow_up(&attempt->texts, dialogue, attempt->request, &sent)) {
        enter(attempt);
        sent = draw(attempt);
        failure_leave(env->world);
    }
    attempt->is_answered =
        sent.request.size == 0 && (attempt->request.size > 0 || attempt->failure_or_null != NULL);
    return sent;
}

/* --- the way back ------------------------------------------------------------------------------ */

void attempt_see_response(struct attempt *attempt, struct bytes response)
{
    struct dialogue dialogue = {.is_logged_in = true};
    attempt->protocol->expect(&dialogue, attempt->request);
    (void)attempt->protocol->frame_response(&dialogue, response);
    struct exchange *exchange = &attempt->dialogue->exchange;
    exchange->error = dialogue.exchange.error;
    memcpy(exchange->result, dialogue.exchange.result, sizeof(exchange->result));
}

/* A framer knows only the codes of what servers send by themselves. The server's own error may have
 * come before the failure. */
static void see_failure(struct attempt *attempt, const struct failure *failure)
{
    struct exchange *exchange = &attempt->dialogue->exchange;
    const struct bytes result = bytes_of_text(exchange->result);
    const bool is_servers = failure->number == 0 && failure->word != NULL &&
                            frame_find(result, failure->word) == result.size;
    if (!is_servers) {
        exchange_fail(exchange, (enum port_code)failure->code, failure->seen, (struct bytes){0});
        exchange->error = (enum port_code)failure->code;
    }
}

static struct bytes in_drawn_order(struct attempt *attempt, struct bytes response)
{
    const struct model_env *env = &attempt->target->env;
    const struct bytes reversed = attempt->protocol->reversed(&attempt->texts, response);
    enter(attempt);
    const bool reverses = freedom_draw_order(env, reversed.size > 0 ? 2 : 0).is_reversed;
    failure_leave(env->world);
    return reverses ? reversed : response;
}

struct bytes attempt_finish(struct attempt *attempt, struct bytes response)
{
    const struct protocol *protocol = attempt->protocol;
    const struct failure *failure = attempt->failure_or_null;
    const bool is_cut = failure != NULL && failure->shape == SHAPE_CUT_BODY;
    struct text_pool *pool = &attempt->texts;
    if (attempt->items.count > 0) {
        response = protocol->with_item_errors(pool, attempt->request, attempt->items, response);
    }
    if (failure != NULL && !is_cut) {
        response = protocol->fail(pool, attempt->dialogue, attempt->request, failure, response);
    }
    if (attempt->is_cancelled && protocol->time_out != NULL) {
        response = protocol->time_out(pool, response, attempt->is_lock_timeout);
    }
    if (attempt->is_answered || attempt->is_cancelled || attempt->items.count > 0 ||
        failure != NULL) {
        attempt_see_response(attempt, response);
    }
    if (failure != NULL) {
        see_failure(attempt, failure);
    }
    if (failure == NULL && attempt->dialogue->exchange.has_open_order) {
        response = in_drawn_order(attempt, response);
    }
    if (protocol->translate != NULL && response.size > 0) {
        response = protocol->translate(pool, attempt->request, response);
    }
    return is_cut ? http1_cut(response) : response;
}

#include "scenarios/src/commands/serve/faults/menus.h"

#include "scenarios/src/base/words.h"
#include "sim/link/link.h"

/* These refuse a whole call, before the sites that decide about its items or its job. In the same
 * family they would take every turn from those. */
#define LOOKUP_SITES "spanner.session pubsub.topic bigquery.insert_limit bigquery.upload_session"

static const struct served_fault call_faults[] = {
#define X(name_, kind_, action_, code_, failure_, traits_)                                         \
    {.name = (name_),                                                                              \
     .fate = {.action = (action_), .code = (code_)},                                               \
     .kind = (kind_),                                                                              \
     .failure = (failure_),                                                                        \
     .traits = (traits_)},
#include "scenarios/src/commands/serve/faults/call_faults.def"
#undef X
};

_Static_assert(ARRAY_COUNT(call_faults) + CHOICE_MENU_MAX <= (size_t)SERVED_MENU_MAX, "both fit");

const struct fate_menu *menu_of_model(const struct model_type *model,
                                      const struct port_method *method)
{
    for (size_t i = 0; i < model->fate_count; i++) {
        if (model->fates[i].method == method) {
            return &model->fates[i];
        }
    }
    return NULL;
}

const struct served_fault *menu_find(const struct served_menu *menu, const char *name)
{
    for (uint32_t i = 0; i < menu->count; i++) {
        if (strcmp(menu->items[i].name, name) == 0) {
            return &menu->items[i];
        }
    }
    return NULL;
}

static bool is_applied(const struct fate *fate)
{
    return fate->action == FATE_DELIVERED || fate->action == FATE_ANSWER_LOST ||
           fate->action == FATE_AMBIGUOUS || fate->action == FATE_CUT_APPLIED;
}

static uint8_t code_of(const struct served_fault *fault)
{
    if ((fault->traits & TRAIT_SILENT) != 0) {
        return PORT_DEADLINE_EXCEEDED;
    }
    return fault->fate.code == PORT_OK ? PORT_UNAVAILABLE : fault->fate.code;
}

static enum fault_family family_of_code(uint8_t code, bool has_effect)
{
    const uint32_t transient = PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED) |
                               PORT_CODE_BIT(PORT_ABORTED) | PORT_CODE_BIT(PORT_INTERNAL) |
                               PORT_CODE_BIT(PORT_UNKNOWN) | PORT_CODE_BIT(PORT_CANCELLED);
    if (code == PORT_UNAVAILABLE) {
        return has_effect ? FAMILY_UNAVAILABLE_APPLIED : FAMILY_UNAVAILABLE;
    }
    if (code == PORT_DEADLINE_EXCEEDED) {
        return has_effect ? FAMILY_TIMEOUT_APPLIED : FAMILY_TIMEOUT;
    }
    if ((transient & PORT_CODE_BIT(code)) != 0) {
        return has_effect ? FAMILY_OTHER_CODE_APPLIED : FAMILY_OTHER_CODE;
    }
    return FAMILY_PERMANENT;
}

static enum fault_family family_of(const struct served_fault *fault, bool is_write)
{
    const struct fate *fate = &fault->fate;
    if (fate->action == FATE_WRAPPED) {
        return FAMILY_NONE; /* such errors arise inside client libraries */
    }
    if (fate->action == FATE_APPLIED_LATER) {
        return is_write ? FAMILY_LATE : FAMILY_NONE;
    }
    if (fault->failure != PEER_INTACT) {
        return is_applied(fate) ? FAMILY_BROKEN_APPLIED : FAMILY_BROKEN;
    }
    if (fate->action == FATE_DELIVERED || fate->action == FATE_DUPLICATED) {
        return FAMILY_HARMLESS;
    }
    if ((fault->traits & TRAIT_LASTING) != 0) {
        return FAMILY_OUTAGE;
    }
    /* The lasting outage stands for the models' shorter ones. */
    return fate->burst > 0 && fate->code == PORT_UNAVAILABLE
               ? FAMILY_NONE
               : family_of_code(code_of(fault), is_applied(fate));
}

static bool suits(const struct served_fault *fault, const struct served_request *request)
{
    const bool is_stream = request->method->kind == PORT_BIDI;
    switch ((enum peer_failure)fault->failure) {
    case PEER_INTACT:
        if (request->form == FORM_KAFKA) { /* its errors are the model's to give */
            return fault->fate.code == PORT_OK || fault->fate.code == PORT_UNAVAILABLE;
        }
        return true;
    case PEER_CLOSED:
        return true;
    case PEER_RESET:
        return request->form == FORM_GRPC;
    case PEER_GOAWAY: /* it tells the client that nothing of the call was processed */
        return request->form == FORM_GRPC && !is_stream;
    case PEER_CUT_BODY:
    case PEER_HTML:
        return request->form == FORM_REST;
    }
    UNREACHABLE();
}

static struct served_fault fault_of_outcome(const struct served_settings *settings,
                                            const struct choice_site *site,
                                            uint32_t index)
{
    const struct choice_outcome *outcome = &site->outcomes[index];
    return (struct served_fault){
        .name = outcome->name,
        .outcome = (uint8_t)index,
        .kind = outcome->kind,
        .obstacle = fault_outcome_profile(outcome) > settings->profile ? OBSTACLE_PROFILE : 0,
    };
}

static void add(const struct served_settings *settings,
                struct served_menu *menu,
                struct served_fault fault,
                enum fault_family family)
{
    fault.family = (uint8_t)family;
    if (fault.kind != FAULT_NONE && (settings->menu.kinds >> fault.kind & 1) == 0) {
        fault.obstacle = OBSTACLE_KINDS;
    }
    menu->items[menu->count++] = fault;
}

void menu_of_request(const struct served_settings *settings,
                     const struct served_request *request,
                     struct served_menu *menu)
{
    const struct fate_menu *own =
        menu_of_model(served_services[request->service]->model, request->method);
    menu->count = 0;
    for (uint32_t i = 1; own != NULL && i < own->site->outcome_count; i++) {
        struct served_fault fault = fault_of_outcome(settings, own->site, i);
        fault.fate = own->fates[i];
        add(settings, menu, fault, family_of(&fault, request->is_write));
    }
    for (size_t i = 0; i < ARRAY_COUNT(call_faults); i++) {
        struct served_fault fault = call_faults[i];
        if (!suits(&fault, request) || menu_find(menu, fault.name) != NULL) {
            continue;
        }
        /* On a stream these end the call; an error inside a response is the model's to give. */
        if (request->method->kind == PORT_BIDI && fault.fate.code != PORT_OK) {
            fault.fate.action = is_applied(&fault.fate) ? FATE_CUT_APPLIED : FATE_CUT_NOT_APPLIED;
        }
        if ((fault.traits & TRAIT_SILENT) != 0 && !request->has_short_deadline &&
            !settings->has_virtual_time) {
            fault.obstacle = OBSTACLE_SLOW;
        }
        add(settings, menu, fault, family_of(&fault, request->is_write));
    }
}

static enum fault_family family_at_site(const struct choice_site *site, enum fault_kind kind)
{
    if (fault_kind_is_fault(kind)) {
        return words_contain(LOOKUP_SITES, bytes_of_text(site->name)) ? FAMILY_RESOURCE_GONE
                                                                      : FAMILY_PARTIAL;
    }
    return kind == FAULT_ORDER     ? FAMILY_HARMLESS
           : kind == FAULT_SERVICE ? FAMILY_UNUSUAL
                                   : FAMILY_NONE;
}

void menu_of_site(const struct served_settings *settings,
                  const struct choice_site *site,
                  uint32_t mask,
                  struct served_menu *menu)
{
    menu->count = 0;
    for (uint32_t i = 1; i < site->outcome_count; i++) {
        if ((mask >> i & 1) != 0) {
            add(settings,
                menu,
                fault_of_outcome(settings, site, i),
                family_at_site(site, (enum fault_kind)site->outcomes[i].kind));
        }
    }
}

bool menu_faults_are_alike(const struct served_fault *a, const struct served_fault *b)
{
    const bool is_cut = a->fate.action == FATE_CUT_APPLIED;
    const bool is_distinct = a->family == FAMILY_HARMLESS || a->family == FAMILY_PARTIAL ||
                             a->family == FAMILY_RESOURCE_GONE || a->family == FAMILY_UNUSUAL;
    return a->family == b->family && !is_distinct && code_of(a) == code_of(b) &&
           a->failure == b->failure && a->traits == b->traits &&
           is_cut == (b->fate.action == FATE_CUT_APPLIED);
}

static const char *add_name(struct text_pool *scratch, const char *list, const char *name)
{
    return words_contain(list, bytes_of_text(name)) ? list
                                                    : text_format(scratch, "%s %s", list, name);
}

static const char *
add_outcomes(struct text_pool *scratch, const char *list, const struct choice_site *site)
{
    for (uint32_t i = 1; i < site->outcome_count; i++) {
        list = add_name(scratch, list, site->outcomes[i].name);
    }
    return list;
}

/* In some form in which the method may be called. */
static bool
may_suit(const struct served_fault *fault, uint32_t service, const struct port_method *method)
{
    if (service == SERVED_INDEX_kafka) {
        return suits(fault, &(struct served_request){.method = method, .form = FORM_KAFKA});
    }
    const bool may_be_rest =
        served_services[service]->rest_request != NULL && method->kind != PORT_BIDI;
    return suits(fault, &(struct served_request){.method = method, .form = FORM_GRPC}) ||
           (may_be_rest &&
            suits(fault, &(struct served_request){.method = method, .form = FORM_REST}));
}

/* Two services may have a method of the same name. */
const char *menu_names(struct text_pool *scratch, struct bytes point)
{
    const char *list = "";
    for (size_t i = 0; i < link_site_count; i++) {
        if (words_equal(point, link_sites[i].name) && words_contain("link.late link.cut", point)) {
            return add_outcomes(scratch, "", &link_sites[i]);
        }
    }
    for (uint32_t service = 0; service < SERVED_COUNT; service++) {
        const struct model_type *model = served_services[service]->model;
        for (size_t i = 0; i < model->site_count; i++) {
            if (words_equal(point, model->sites[i].name)) {
                return add_outcomes(scratch, "", &model->sites[i]);
            }
        }
        for (size_t i = 0; i < model->service->method_count; i++) {
            if (!words_equal(point, model->service->methods[i]->name)) {
                continue;
            }
            const struct fate_menu *own = menu_of_model(model, model->service->methods[i]);
            list = own == NULL ? list : add_outcomes(scratch, list, own->site);
            for (size_t k = 0; k < ARRAY_COUNT(call_faults); k++) {
                list = may_suit(&call_faults[k], service, model->service->methods[i])
                           ? add_name(scratch, list, call_faults[k].name)
                           : list;
            }
        }
    }
    return list;
}

/* The faults that can be injected at a point: a method, or a site at which a model decides. */
#ifndef SIM_SERVE_FAULTS_MENUS_H
#define SIM_SERVE_FAULTS_MENUS_H

#include "models/wire/served.h"
#include "scenarios/read/services/service.h"
#include "sim/core/link/failure.h"
#include "sim/serve/settings.h"

struct occurrence {
    uint32_t at_destination;
    uint32_t overall;
};

enum request_form {
    FORM_GRPC = 0,
    FORM_REST,
    FORM_KAFKA,
};

/* A call, or one message of a stream. */
struct served_request {
    const struct port_method *method; /* NULL: none, such as the opening of a stream */
    const char *resource;
    const char *destination; /* the queue, table or topic of the resource */
    int64_t offset;          /* negative: none */
    struct served_sequence sequence;
    struct occurrence occurrence;
    uint32_t payload_digest;
    uint8_t service;
    uint8_t form;    /* enum request_form */
    uint8_t attempt; /* how many faults its earlier attempts seem to have met */
    bool is_write : 1;
    bool has_short_deadline : 1;
    bool is_near_end : 1; /* it may carry or commit the last expected records */
    bool is_faulted : 1;
};

enum fault_trait {
    TRAIT_DELAYED = 1 << 0,
    TRAIT_SILENT = 1 << 1,  /* no response until the client's deadline */
    TRAIT_LASTING = 1 << 2, /* it hits the calls that follow, for longer than clients retry */
    TRAIT_AFTER_RESTART = 1 << 3,
    TRAIT_AT_END = 1 << 4,
    TRAIT_TRANSPORT = 1 << 5, /* its shape is that of the catalogue's entry of the same name */
};

/* Faults that a client handles in the same way. */
enum fault_family {
    FAMILY_NONE = 0, /* only scripts inject it */
    FAMILY_UNAVAILABLE,
    FAMILY_UNAVAILABLE_APPLIED,
    FAMILY_TIMEOUT,
    FAMILY_TIMEOUT_APPLIED,
    FAMILY_PARTIAL,
    FAMILY_LATE,
    FAMILY_BROKEN,
    FAMILY_BROKEN_APPLIED,
    FAMILY_OTHER_CODE,
    FAMILY_OTHER_CODE_APPLIED,
    FAMILY_RESOURCE_GONE, /* a session or a topic is not found, or a quota is used up */
    FAMILY_OUTAGE,
    FAMILY_PERMANENT,
    FAMILY_HARMLESS, /* the client sees no error */
    FAMILY_UNUSUAL,  /* the service uses a freedom that it has, and that clients seldom see */
    FAMILY_COUNT,
};

/* Why seeds and --explore leave a fault out. A script may still name it. */
enum fault_obstacle {
    OBSTACLE_NONE = 0,
    OBSTACLE_PROFILE,
    OBSTACLE_KINDS,
    OBSTACLE_SLOW,
    OBSTACLE_COUNT,
};

struct served_fault {
    const char *name;
    const struct failure *failure_or_null; /* if the client sees more than the fate says */
    struct fate fate;                      /* at a method */
    uint8_t outcome;                       /* at a site */
    uint8_t kind;                          /* enum fault_kind */
    uint8_t traits;                        /* enum fault_trait */
    uint8_t family;                        /* enum fault_family */
    uint8_t obstacle;                      /* enum fault_obstacle */
};

#define SERVED_MENU_MAX (3 * CHOICE_MENU_MAX)

struct served_menu {
    struct served_fault items[SERVED_MENU_MAX];
    uint32_t count;
};

void menu_of_request(const struct served_settings *settings,
                     const struct served_request *request,
                     struct served_menu *menu);

/* Of the outcomes in mask. */
void menu_of_site(const struct served_settings *settings,
                  const struct choice_site *site,
                  uint32_t mask,
                  struct served_menu *menu);

/* NULL if it has none of that name. */
const struct served_fault *menu_find(const struct served_menu *menu, const char *name);

/* All faults that a script may name for a point, each after a space; empty for an unknown point. */
const char *menu_names(struct text_pool *scratch, struct bytes point);

/* The model's own menu of a method, or NULL. */
const struct fate_menu *menu_of_model(const struct model_type *model,
                                      const struct port_method *method);

/* Whether a client cannot tell two faults of a method apart, nor can the service. */
bool menu_faults_are_alike(const struct served_fault *a, const struct served_fault *b);

#endif

/* The elements of XML, without their attributes. */
#ifndef MODELS_WIRE_REST_XML_H
#define MODELS_WIRE_REST_XML_H

#include "sim/os/text.h"

struct xml {
    const char *name;
    const char *text; /* after its last child */
    struct xml *parent;
    struct xml *first; /* of its children */
    struct xml *next;
};

/* The root; NULL for malformed text. */
const struct xml *xml_parse(struct text_pool *texts, struct bytes text);

/* The text of the first child with this name; empty if there is none. */
const char *xml_text_of(const struct xml *element, const char *name);

#endif

/* The elements of XML such as a pom.xml, without their attributes. Each function takes NULL for a missing
 * element. */
#ifndef SIM_PROJECT_INIT_XML_H
#define SIM_PROJECT_INIT_XML_H

#include "sim/os/text.h"

struct xml {
    const char *name;
    const char *text; /* its own, without the white space around it */
    struct xml *parent;
    struct xml *first; /* of its children */
    struct xml *next;
};

/* A nameless element around the document's. NULL for malformed text; *problem then has place and cause. */
const struct xml *xml_parse(struct text_pool *texts, struct bytes text, const char **problem);

/* The first element at a path such as "build/finalName", or NULL; and its text, or an empty one. */
const struct xml *xml_at(const struct xml *element, const char *path);
const char *xml_text_at(const struct xml *element, const char *path);

/* The element after `at` among all that `top` contains, at any depth; NULL after the last. */
const struct xml *xml_next_in(const struct xml *top, const struct xml *at);

#endif

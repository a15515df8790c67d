#include "models/wire/rest/xml.h"

#include "sim/os/buffer.h"

#include <expat.h>

struct parsing {
    struct text_pool *texts;
    struct xml *open;
    struct xml *last_closed;
    struct buffer text; /* since the last tag */
};

static void start_element(void *context, const char *name, const char **attributes)
{
    (void)attributes;
    struct parsing *parsing = context;
    struct xml *element = text_memory(parsing->texts, 1, sizeof(*element));
    *element =
        (struct xml){text_copy(parsing->texts, bytes_of_text(name)), "", .parent = parsing->open};
    *(parsing->open->first == NULL ? &parsing->open->first : &parsing->last_closed->next) = element;
    parsing->open = element;
    parsing->text.size = 0;
}

static void end_element(void *context, const char *name)
{
    (void)name;
    struct parsing *parsing = context;
    parsing->open->text = text_copy(parsing->texts, buffer_bytes(&parsing->text));
    parsing->last_closed = parsing->open;
    parsing->open = parsing->open->parent;
    parsing->text.size = 0;
}

static void add_text(void *context, const char *text, int size)
{
    struct parsing *parsing = context;
    buffer_append(&parsing->text, (struct bytes){(const uint8_t *)text, (size_t)size});
}

const struct xml *xml_parse(struct text_pool *texts, struct bytes text)
{
    struct xml *top = text_memory(texts, 1, sizeof(*top));
    struct parsing parsing = {.texts = texts, .open = top};
    XML_Parser parser = XML_ParserCreate(NULL);
    CHECK(parser != NULL);
    XML_SetUserData(parser, &parsing);
    XML_SetElementHandler(parser, start_element, end_element);
    XML_SetCharacterDataHandler(parser, add_text);
    const bool is_whole =
        XML_Parse(parser, (const char *)text.data, (int)text.size, XML_TRUE) == XML_STATUS_OK;
    XML_ParserFree(parser);
    buffer_fini(&parsing.text);
    return is_whole ? top->first : NULL;
}

const char *xml_text_of(const struct xml *element, const char *name)
{
    const struct xml *child = element->first;
    while (child != NULL && strcmp(child->name, name) != 0) {
        child = child->next;
    }
    return child == NULL ? "" : child->text;
}

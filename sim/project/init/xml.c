#include "sim/project/init/xml.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"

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
        (struct xml){text_copy(parsing->texts, bytes_of_text(name)), "", parsing->open, NULL, NULL};
    *(parsing->open->first == NULL ? &parsing->open->first : &parsing->last_closed->next) = element;
    parsing->open = element;
    parsing->text.size = 0;
}

static void end_element(void *context, const char *name)
{
    (void)name;
    struct parsing *parsing = context;
    parsing->open->text = text_copy(parsing->texts, words_trim(buffer_bytes(&parsing->text)));
    parsing->last_closed = parsing->open;
    parsing->open = parsing->open->parent;
    parsing->text.size = 0;
}

static void add_text(void *context, const char *text, int size)
{
    struct parsing *parsing = context;
    buffer_append(&parsing->text, (struct bytes){(const uint8_t *)text, (size_t)size});
}

const struct xml *xml_parse(struct text_pool *texts, struct bytes text, const char **problem)
{
    struct xml *top = text_memory(texts, 1, sizeof(*top));
    *top = (struct xml){.name = "", .text = ""};
    struct parsing parsing = {.texts = texts, .open = top};
    XML_Parser parser = XML_ParserCreate("UTF-8"); /* it is decoded, whatever it declares */
    CHECK(parser != NULL);
    /* Maven also takes HTML's entities, such as &oslash;. This makes expat skip them; it reads no DTD. */
    (void)XML_UseForeignDTD(parser, XML_TRUE);
    XML_SetUserData(parser, &parsing);
    XML_SetElementHandler(parser, start_element, end_element);
    XML_SetCharacterDataHandler(parser, add_text);
    if (XML_Parse(parser, (const char *)text.data, (int)text.size, XML_TRUE) != XML_STATUS_OK) {
        *problem = text_format(texts,
                               "line %lu: %s",
                               (unsigned long)XML_GetCurrentLineNumber(parser),
                               XML_ErrorString(XML_GetErrorCode(parser)));
        top = NULL;
    }
    XML_ParserFree(parser);
    buffer_fini(&parsing.text);
    return top;
}

const struct xml *xml_at(const struct xml *element, const char *path)
{
    for (struct bytes steps = bytes_of_text(path); element != NULL && steps.size > 0;) {
        const struct bytes step = words_split(&steps, '/');
        element = element->first;
        while (element != NULL && !words_equal(step, element->name)) {
            element = element->next;
        }
    }
    return element;
}

const char *xml_text_at(const struct xml *element, const char *path)
{
    element = xml_at(element, path);
    return element != NULL ? element->text : "";
}

const struct xml *xml_next_in(const struct xml *top, const struct xml *at)
{
    if (at->first != NULL) {
        return at->first;
    }
    while (at != top && at->next == NULL) {
        at = at->parent;
    }
    return at == top ? NULL : at->next;
}

/* The lists of topics and subscriptions (PS-26), by name. A page token is the last name of the page
 * before. */
#include "models/freedoms.h"
#include "models/pubsub/state.h"

#define PAGE_MAX 1000u

struct page {
    const void **items;
    struct bytes *names;
    uint32_t count;
    struct bytes next_token;
};

/* The names that begin with a prefix; with a topic, only its subscriptions. False if it has replied. */
static bool fill(struct pubsub *model,
                 const struct tree *tree,
                 struct bytes prefix,
                 const struct topic *topic_or_null,
                 const struct pubsub_list_request *list,
                 struct page *page,
                 struct model_replies *replies)
{
    if (list->page_size < 0) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "page_size must not be negative");
        return false;
    }
    const uint32_t size = list->page_size == 0 || (uint32_t)list->page_size > PAGE_MAX
                              ? PAGE_MAX
                              : (uint32_t)list->page_size;
    *page = (struct page){.items = SCRATCH_NEW(&model->scratch, const void *, size),
                          .names = SCRATCH_NEW(&model->scratch, struct bytes, size)};
    for (const struct tree_node *node =
             tree_after(tree, list->page_token.size > 0 ? list->page_token : prefix);
         node != NULL && node->key.size >= prefix.size &&
         bytes_equal((struct bytes){node->key.data, prefix.size}, prefix);
         node = tree_after(tree, node->key)) {
        const struct subscription *subscription =
            tree == &model->subscriptions ? (const struct subscription *)node : NULL;
        if (subscription != NULL && topic_or_null != NULL && subscription->topic != topic_or_null) {
            continue;
        }
        if (page->count == size) {
            CLAUSE_APPLIES("PS-26");
            page->next_token = page->names[size - 1];
            break;
        }
        page->names[page->count] = node->key;
        page->items[page->count++] = subscription != NULL ? (const void *)subscription->settings
                                                          : ((const struct topic *)node)->settings;
    }
    const uint32_t count = freedom_draw(&model->env, page->count).count;
    if (count < page->count) {
        const struct bytes start = list->page_token.size > 0 ? list->page_token : prefix;
        page->next_token = count > 0 ? page->names[count - 1] : start;
        page->count = count;
    }
    return true;
}

static struct bytes below(struct pubsub *model, const struct pubsub_list_request *list)
{
    return scratch_join(&model->scratch, list->project, BYTES_LITERAL("/"));
}

void pubsub_handle_list_topics(struct pubsub *model,
                               const struct model_request *request,
                               struct model_replies *replies)
{
    struct page page;
    if (fill(model,
             &model->topics,
             below(model, request->payload),
             NULL,
             request->payload,
             &page,
             replies)) {
        struct pubsub_list_topics_response *response =
            scratch_take(&model->scratch, sizeof(*response));
        *response = (struct pubsub_list_topics_response){{page.items, page.count}, page.next_token};
        model_reply(replies, PORT_OK, response);
    }
}

void pubsub_handle_list_subscriptions(struct pubsub *model,
                                      const struct model_request *request,
                                      struct model_replies *replies)
{
    struct page page;
    if (fill(model,
             &model->subscriptions,
             below(model, request->payload),
             NULL,
             request->payload,
             &page,
             replies)) {
        struct pubsub_list_subscriptions_response *response =
            scratch_take(&model->scratch, sizeof(*response));
        *response =
            (struct pubsub_list_subscriptions_response){{page.items, page.count}, page.next_token};
        model_reply(replies, PORT_OK, response);
    }
}

void pubsub_handle_list_topic_subscriptions(struct pubsub *model,
                                            const struct model_request *request,
                                            struct model_replies *replies)
{
    const struct pubsub_list_topic_subscriptions_request *asked = request->payload;
    const struct pubsub_list_request list = {.page_size = asked->page_size,
                                             .page_token = asked->page_token};
    const struct topic *topic = pubsub_find(&model->topics, asked->topic, replies);
    struct page page;
    if (topic != NULL &&
        fill(model, &model->subscriptions, (struct bytes){0}, topic, &list, &page, replies)) {
        struct pubsub_list_topic_subscriptions_response *response =
            scratch_take(&model->scratch, sizeof(*response));
        *response = (struct pubsub_list_topic_subscriptions_response){{page.names, page.count},
                                                                      page.next_token};
        model_reply(replies, PORT_OK, response);
    }
}

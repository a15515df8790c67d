#include "scenarios/src/commands/serve/diagram.h"

#include <stdlib.h>
#include <string.h>

#define MOMENTS 4u

struct event {
    const struct diagram_moment *moment;
    enum report_row_kind kind;
    uint32_t request;
    uint32_t order;
};

void diagram_add(struct diagram *diagram,
                 struct text_pool *pool,
                 const struct diagram_request *request)
{
    if (diagram->requests == NULL) {
        diagram->requests = text_memory(pool, DIAGRAM_REQUESTS_MAX, sizeof *request);
    }
    for (uint32_t i = 0; i < diagram->count; i++) {
        if (diagram->requests[i].sent.position == request->sent.position) {
            return;
        }
    }
    if (diagram->count < DIAGRAM_REQUESTS_MAX) {
        diagram->requests[diagram->count++] = *request;
    }
}

static int compare_events(const void *a, const void *b)
{
    const struct event *left = a;
    const struct event *right = b;
    if (left->moment->position != right->moment->position) {
        return left->moment->position < right->moment->position ? -1 : 1;
    }
    return left->order < right->order ? -1 : 1;
}

static uint32_t list_events(const struct diagram *diagram, struct event *events)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < diagram->count; i++) {
        const struct diagram_request *request = &diagram->requests[i];
        const struct event own[MOMENTS] = {
            {&request->sent, REPORT_ROW_SENT, i, 0},
            {&request->fault, REPORT_ROW_FAULT, i, 1},
            {&request->effect, request->took_effect ? REPORT_ROW_EFFECT : REPORT_ROW_REFUSED, i, 2},
            {&request->response, REPORT_ROW_LEARNT, i, 3},
        };
        for (uint32_t k = 0; k < MOMENTS; k++) {
            if (own[k].moment->words_or_null != NULL) {
                events[count++] = own[k];
            }
        }
    }
    qsort(events, count, sizeof *events, compare_events);
    return count;
}

/* Lane 0 is the client's. */
static struct report_request *
make_arrows(const struct diagram *diagram, struct text_pool *pool, struct report_timeline *timeline)
{
    const char **lanes = text_memory(pool, diagram->count + (size_t)1, sizeof *lanes);
    struct report_request *arrows = text_memory(pool, diagram->count + (size_t)1, sizeof *arrows);
    lanes[timeline->lane_count++] = "client";
    for (uint32_t i = 0; i < diagram->count; i++) {
        const struct diagram_request *request = &diagram->requests[i];
        uint32_t to = 1;
        while (to < timeline->lane_count && strcmp(lanes[to], request->service) != 0) {
            to++;
        }
        lanes[to] = request->service;
        timeline->lane_count += to == timeline->lane_count ? 1 : 0;
        arrows[i] = (struct report_request){.to = to,
                                            .effect = REPORT_NO_ROW,
                                            .heard = REPORT_NO_ROW,
                                            .took_effect = request->took_effect,
                                            .learnt = request->learnt};
    }
    timeline->lanes = lanes;
    timeline->requests = arrows;
    timeline->request_count = diagram->count;
    return arrows;
}

struct report_timeline *diagram_draw(const struct diagram *diagram,
                                     const struct diagram_frame *frame,
                                     struct text_pool *pool)
{
    struct event events[DIAGRAM_REQUESTS_MAX * MOMENTS] = {0};
    const uint32_t count = list_events(diagram, events);
    struct report_row *rows = text_memory(pool, count + (size_t)1, sizeof *rows);
    struct report_timeline *timeline = text_memory(pool, 1, sizeof *timeline);
    *timeline = (struct report_timeline){.title = frame->title,
                                         .rows = rows,
                                         .row_count = count + (size_t)1,
                                         .requests_left_out = frame->request_count - diagram->count,
                                         .parting = count + (size_t)1};
    struct report_request *arrows = make_arrows(diagram, pool, timeline);
    for (uint32_t i = 0; i < count; i++) {
        struct report_request *arrow = &arrows[events[i].request];
        const enum report_row_kind kind = events[i].kind;
        const bool is_effect = kind == REPORT_ROW_EFFECT || kind == REPORT_ROW_REFUSED;
        arrow->sent = kind == REPORT_ROW_SENT ? i : arrow->sent;
        arrow->effect = is_effect ? i : arrow->effect;
        arrow->heard = kind == REPORT_ROW_LEARNT ? i : arrow->heard;
        rows[i] = (struct report_row){
            .time_ns = events[i].moment->time_ns,
            .kind = kind,
            .lane = is_effect || kind == REPORT_ROW_FAULT ? arrow->to : 0,
            .words = events[i].moment->words_or_null,
            .is_subject = true,
            .is_decisive = frame->violation_or_null != NULL && i + 1 == count,
        };
    }
    rows[count] = (struct report_row){
        .time_ns = count == 0 ? 0 : rows[count - 1].time_ns,
        .kind = REPORT_ROW_END,
        .words = frame->violation_or_null != NULL ? frame->violation_or_null
                                                  : "the run ends without a violation",
    };
    return timeline;
}

#include "sim/check/seeds/saturation.h"

static bool is_news(struct saturation *saturation, const struct footprint *footprint)
{
    const uint32_t branches = footprint_join(&saturation->known, footprint, FOOTPRINT_BRANCHES);
    return footprint_join(&saturation->known, footprint, FOOTPRINT_EVENTS) + branches > 0;
}

void saturation_see_probe(struct saturation *saturation, const struct footprint *footprint)
{
    (void)is_news(saturation, footprint);
}

void saturation_see_seed(struct saturation *saturation, const struct footprint *footprint)
{
    saturation->seeds++;
    if (is_news(saturation, footprint)) {
        saturation->seeds_at_news = saturation->seeds;
    }
}

uint32_t saturation_goal(const struct saturation *saturation)
{
    const uint32_t since = saturation->seeds_at_news > saturation->plain ? saturation->seeds_at_news
                                                                         : saturation->plain;
    const uint32_t goal = since + saturation->patience;
    return goal < saturation->most ? goal : saturation->most;
}

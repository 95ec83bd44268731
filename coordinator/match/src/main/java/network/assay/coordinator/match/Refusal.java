package network.assay.coordinator.match;

/**
 * One reason why some offers did not match a request.
 *
 * <p>At most 4,096 offers are checked individually. In a larger market the counts are incomplete,
 * and the price reported as the cheapest may be up to 1/16 above the cheapest.
 *
 * @param filter the condition that failed
 * @param got what the request asked for
 * @param want what would have matched, based on the offers that fail only this condition or, if
 *     there are none, on all counted offers
 * @param count the number of offers that meet every earlier condition and fail this one
 * @param alone the number of offers that fail only this condition; capped at 1,000 for conditions
 *     on hardware, region, grade and duration
 */
public record Refusal(Filter filter, String got, String want, int count, int alone) {}

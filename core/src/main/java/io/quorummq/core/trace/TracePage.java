/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.List;
import java.util.Optional;

/**
 * What a search has found, in the order in which it was recorded.
 *
 * @param dropped how many events, of whatever queue, could not be recorded in the time that was searched
 * @param next where there may be more
 */
public record TracePage(List<TraceEvent> events, long dropped, Optional<TraceCursor> next) {}

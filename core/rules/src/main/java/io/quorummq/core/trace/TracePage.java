/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.List;
import java.util.Optional;

/**
 * One page of the events that a search of message traces found, in the order in which they were recorded.
 *
 * @param dropped how many events, of any queue, could not be recorded during the searched period
 * @param next the cursor at which there may be more results
 */
public record TracePage(List<TraceEvent> events, long dropped, Optional<TraceCursor> next) {}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

/**
 * What one request of an export has read.
 *
 * @param isPreviousGone whether the message of which earlier requests have returned parts has left the queue meanwhile
 */
public record ExportPage(boolean isPreviousGone, SearchResult<ExportedPart> found) {}

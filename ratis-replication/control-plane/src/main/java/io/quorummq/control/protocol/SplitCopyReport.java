/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/**
 * One node's copy of the files for a shard split.
 *
 * @param isReady whether so little is left to copy that the source shard can be stopped
 * @param hash the hash of the copy once it is complete and durable, and otherwise empty
 * @param failure the reason why this node cannot create its copy, or empty
 */
public record SplitCopyReport(
        String node, long copiedBytes, long totalBytes, boolean isReady, String hash, String failure) {}

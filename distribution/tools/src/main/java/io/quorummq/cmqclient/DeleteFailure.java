/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

/** The reason why one receipt handle of a batch delete failed. */
public record DeleteFailure(int code, String message, String receiptHandle) {}

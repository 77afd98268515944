/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

/** The ID and name of a queue in a listing. */
public record QueueEntry(String queueId, String queueName) {}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

/**
 * Work that a node repeats about once per second, on the leader and on followers. Runs of one task never overlap, but
 * they may be on different threads.
 *
 * @param name identifies the task, also in log messages
 */
public record PeriodicTask(String name, Runnable action) {}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/**
 * How far the most advanced node of the standby site is behind.
 *
 * @param seconds the age of the oldest confirmed write that it may lack
 * @param nodes the number of standby nodes
 * @param following the number of them that respond and could be promoted
 */
public record StandbyLag(double seconds, long bytes, int nodes, int following) {}

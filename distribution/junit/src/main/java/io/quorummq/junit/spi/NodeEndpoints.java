/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

/** The endpoints of one node, each in the form {@code host:port}. */
public record NodeEndpoints(String core, String amqp, String cmq, String admin) {}

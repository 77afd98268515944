/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Health and metrics endpoints over HTTP, for operators and load balancers.
 *
 * <p>An endpoint is a method of {@code AdminResource}, whose path is also listed in the response of {@code other}. It
 * must not block, because it has to respond while the node is overloaded.
 */
@NullMarked
package io.quorummq.admin;

import org.jspecify.annotations.NullMarked;

/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the health and metrics endpoints that operators and load balancers use. */
@NullMarked
package io.quorummq.admin;

import org.jspecify.annotations.NullMarked;

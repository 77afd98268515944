/* SPDX-License-Identifier: Apache-2.0 */
/** Adapts the ActiveMQ Classic client library for programs that use JMS 3.1. */
@NullMarked
package io.quorummq.openwire;

import org.jspecify.annotations.NullMarked;

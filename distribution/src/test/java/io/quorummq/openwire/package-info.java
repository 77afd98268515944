/* SPDX-License-Identifier: Apache-2.0 */
/** Tests with the ActiveMQ Classic client library. */
@NullMarked
package io.quorummq.openwire;

import org.jspecify.annotations.NullMarked;

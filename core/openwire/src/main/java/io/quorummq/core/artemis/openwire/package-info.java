/* SPDX-License-Identifier: Apache-2.0 */
/** The special cases of OpenWire, the protocol of ActiveMQ Classic. The engine reaches them only through {@code OpenWireSupport}. */
@NullMarked
package io.quorummq.core.artemis.openwire;

import org.jspecify.annotations.NullMarked;

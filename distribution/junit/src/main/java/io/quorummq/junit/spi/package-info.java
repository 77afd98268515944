/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The internal interface between the extensions and the broker's class loader. Both sides share these classes, so they
 * may refer only to the JDK and to {@code jakarta.jms}.
 */
@NullMarked
package io.quorummq.junit.spi;

import org.jspecify.annotations.NullMarked;

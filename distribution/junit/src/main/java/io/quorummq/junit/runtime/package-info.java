/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The internal classes that run in the broker's class loader, where they can use the whole product. The extensions
 * reach them only through {@code io.quorummq.junit.spi}.
 */
@NullMarked
package io.quorummq.junit.runtime;

import org.jspecify.annotations.NullMarked;

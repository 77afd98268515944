/* SPDX-License-Identifier: Apache-2.0 */
/** Checks encodings from clients before Artemis and its libraries decode them, which they do recursively and by the sizes that an encoding claims. */
@NullMarked
package io.quorummq.core.artemis.decode;

import org.jspecify.annotations.NullMarked;

/* SPDX-License-Identifier: Apache-2.0 */
/** Follows the body of a large message while its producer sends it, and deletes it if it is rejected or abandoned. */
@NullMarked
package io.quorummq.core.artemis.storage.upload;

import org.jspecify.annotations.NullMarked;

/* SPDX-License-Identifier: Apache-2.0 */
/** JSON support shared by all protocols that read or write JSON. */
@NullMarked
package io.quorummq.rest.json;

import org.jspecify.annotations.NullMarked;

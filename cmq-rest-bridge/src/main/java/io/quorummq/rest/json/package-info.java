/* SPDX-License-Identifier: Apache-2.0 */
/** JSON, for all protocols that read or write it. */
@NullMarked
package io.quorummq.rest.json;

import org.jspecify.annotations.NullMarked;

/* SPDX-License-Identifier: Apache-2.0 */
/** Types shared by all protocols, including CMQ's error table and limits. */
@NullMarked
package io.quorummq.core;

import org.jspecify.annotations.NullMarked;

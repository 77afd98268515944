/* SPDX-License-Identifier: Apache-2.0 */
/** The HTTP API of Tencent's Cloud Message Queue (CMQ). */
@NullMarked
package io.quorummq.rest;

import org.jspecify.annotations.NullMarked;

/* SPDX-License-Identifier: Apache-2.0 */
/** The actions of API 3.0, made of those of API 2.0. Their parameters come flat and begin in lower case. */
@NullMarked
package io.quorummq.rest.action.v3;

import org.jspecify.annotations.NullMarked;

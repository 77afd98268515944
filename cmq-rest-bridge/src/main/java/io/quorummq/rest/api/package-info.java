/* SPDX-License-Identifier: Apache-2.0 */
/** The REST API, whose resources translate HTTP requests to the actions of the CMQ API. */
@NullMarked
package io.quorummq.rest.api;

import org.jspecify.annotations.NullMarked;

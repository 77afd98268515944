/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The REST API, whose resources translate HTTP requests to the actions of the CMQ API.
 *
 * <p>A resource method declares its parameters and response members as schemas, and names the action that it calls.
 * Describe each change in {@code openapi.json}, which {@code OpenApiDocumentTest} compares with the resources.
 * {@code RestApiTest} must call every operation, and {@code access.txt} must list it.
 */
@NullMarked
package io.quorummq.rest.api;

import org.jspecify.annotations.NullMarked;

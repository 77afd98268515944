/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.Objects;

/** Serves the OpenAPI document that describes the other resources. */
@Path(RestApi.ROOT)
public final class OpenApiResource {
    private static final String FILE = "openapi.json";

    @GET
    @Path(FILE)
    public Response getOpenApi() throws IOException {
        try (var document = Objects.requireNonNull(OpenApiResource.class.getResourceAsStream(FILE), FILE)) {
            return Response.ok(document.readAllBytes(), "application/json").build();
        }
    }
}

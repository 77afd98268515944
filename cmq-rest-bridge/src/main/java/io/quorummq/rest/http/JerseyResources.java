/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import jakarta.ws.rs.core.SecurityContext;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.ByteArrayOutputStream2;
import org.eclipse.jetty.util.Callback;
import org.glassfish.jersey.CommonProperties;
import org.glassfish.jersey.internal.MapPropertiesDelegate;
import org.glassfish.jersey.server.ApplicationHandler;
import org.glassfish.jersey.server.ContainerRequest;
import org.glassfish.jersey.server.ContainerResponse;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.server.ServerProperties;
import org.glassfish.jersey.server.model.Resource;
import org.glassfish.jersey.server.spi.ContainerResponseWriter;
import org.jspecify.annotations.Nullable;

/**
 * JAX-RS resources right behind Jetty, without servlets between: a request comes with its whole body and leaves with its
 * whole answer, so that no thread waits for the network. Headers are not looked at: SDKs send some that nobody can parse.
 */
public final class JerseyResources {
    private static final URI BASE = URI.create("http://localhost/");
    private static final Map<String, Object> SETTINGS = Map.of(
            CommonProperties.FEATURE_AUTO_DISCOVERY_DISABLE, true,
            CommonProperties.PROVIDER_DEFAULT_DISABLE, "ALL",
            ServerProperties.WADL_FEATURE_DISABLE, true,
            // What a resource throws is answered by OneWrite alone, not by Jersey once more.
            ServerProperties.RESPONSE_SET_STATUS_OVER_SEND_ERROR, true,
            // A method that takes the request itself is warned of as one that takes a body.
            ServerProperties.RESOURCE_VALIDATION_DISABLE, true);
    private static final SecurityContext ANYONE = new Anyone();

    private final ApplicationHandler application;

    /** @param resource has JAX-RS' annotations, and serves all requests at once */
    public JerseyResources(Object resource) {
        var annotated = Resource.from(resource.getClass());
        application = new ApplicationHandler(new ResourceConfig()
                .registerResources(servedBy(resource, annotated))
                .addProperties(SETTINGS));
    }

    /** Registered as an object, a resource serves too, but Jersey warns at each start that it is ignored. */
    private static Resource servedBy(Object object, Resource annotated) {
        var resource = Resource.builder(annotated.getPath());
        for (var method : annotated.getResourceMethods()) {
            resource.addMethod(method).handledBy(object, method.getInvocable().getHandlingMethod());
        }
        annotated.getChildResources().forEach(child -> resource.addChildResource(servedBy(object, child)));
        return resource.build();
    }

    /** Has the resource for its path answer a request, which the resource finds as a property under its class' name. */
    public void answer(Request request, byte[] body, Response response, Callback callback) {
        try {
            // Jetty leaves out the body of an answer to HEAD, and says its length.
            var method = HttpMethod.HEAD.is(request.getMethod()) ? HttpMethod.GET.asString() : request.getMethod();
            var context = new ContainerRequest(
                    BASE, uri(request), method, ANYONE, new MapPropertiesDelegate(), application.getConfiguration());
            context.setProperty(Request.class.getName(), request);
            context.setEntityStream(new ByteArrayInputStream(body));
            context.setWriter(new OneWrite(request, response, callback));
            application.handle(context);
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, callback, bug);
        }
    }

    private static URI uri(Request request) {
        var path = Request.getPathInContext(request);
        // JAX-RS overlooks one slash at the end, but /metrics/ is not /metrics.
        var exact = path.endsWith("/") && path.length() > 1 ? path + "/" : path;
        try {
            return new URI(BASE.getScheme(), BASE.getHost(), exact, null);
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException("Jetty accepted a path that java.net.URI rejects", impossible);
        }
    }

    private static final class OneWrite implements ContainerResponseWriter {
        private final Request request;
        private final Response response;
        private final Callback callback;
        private final ByteArrayOutputStream2 body = new ByteArrayOutputStream2(512);

        OneWrite(Request request, Response response, Callback callback) {
            this.request = request;
            this.response = response;
            this.callback = callback;
        }

        @Override
        public OutputStream writeResponseStatusAndHeaders(long length, ContainerResponse answer) {
            response.setStatus(answer.getStatus());
            answer.getStringHeaders()
                    .forEach((name, values) -> response.getHeaders().put(name, values));
            return body;
        }

        @Override
        public void commit() {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.getCount());
            response.write(true, ByteBuffer.wrap(body.getBuf(), 0, body.getCount()), callback);
        }

        @Override
        public void failure(Throwable bug) {
            Response.writeError(request, response, callback, bug);
        }

        @Override
        public boolean suspend(long time, TimeUnit unit, TimeoutHandler handler) {
            return true;
        }

        @Override
        public void setSuspendTimeout(long time, TimeUnit unit) {
            throw new UnsupportedOperationException(
                    "suspend timeouts are not supported; requests enforce their own timeouts");
        }

        @Override
        public boolean enableResponseBuffering() {
            return false;
        }
    }

    /** Who calls is for a resource to find out, from what the request says. */
    private static final class Anyone implements SecurityContext {
        @Override
        public @Nullable Principal getUserPrincipal() {
            return null;
        }

        @Override
        public boolean isUserInRole(String role) {
            return false;
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public @Nullable String getAuthenticationScheme() {
            return null;
        }
    }
}

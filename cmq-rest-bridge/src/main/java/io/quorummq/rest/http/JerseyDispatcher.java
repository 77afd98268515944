/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import jakarta.ws.rs.core.SecurityContext;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
 * Runs JAX-RS resources directly on Jetty, without a servlet layer. A request is passed in with its complete body and
 * the response is buffered in full, so no thread blocks on network I/O. Request headers are not passed to Jersey,
 * because some SDKs send headers that cannot be parsed.
 */
public final class JerseyDispatcher {
    private static final URI BASE = URI.create("http://localhost/");
    private static final Map<String, Object> SETTINGS = Map.of(
            CommonProperties.FEATURE_AUTO_DISCOVERY_DISABLE, true,
            CommonProperties.PROVIDER_DEFAULT_DISABLE, "ALL",
            ServerProperties.WADL_FEATURE_DISABLE, true,
            // Only {@code BufferedResponseWriter} responds to an exception from a resource; Jersey must not send a
            // second response.
            ServerProperties.RESPONSE_SET_STATUS_OVER_SEND_ERROR, true,
            // Validation would warn that a method that takes the request as a parameter consumes a body.
            ServerProperties.RESOURCE_VALIDATION_DISABLE, true);
    private static final SecurityContext ANYONE = new AnonymousSecurityContext();

    private final ApplicationHandler application;

    /**
     * Creates a Jersey application for one resource.
     *
     * @param resource an object with JAX-RS annotations, which serves all requests concurrently
     */
    public JerseyDispatcher(Object resource) {
        this(List.of(resource), List.of());
    }

    /** Creates a Jersey application for several resources and the JAX-RS providers that they need. */
    JerseyDispatcher(List<Object> resources, List<Object> providers) {
        var configuration = new ResourceConfig().addProperties(SETTINGS);
        resources.forEach(
                resource -> configuration.registerResources(servedBy(resource, Resource.from(resource.getClass()))));
        providers.forEach(configuration::register);
        application = new ApplicationHandler(configuration);
    }

    /**
     * Builds a resource model whose methods are handled by the given object. Registering the object directly also
     * works, but Jersey then warns at every start that it is ignored.
     */
    private static Resource servedBy(Object object, Resource annotated) {
        var resource = Resource.builder(annotated.getPath());
        for (var method : annotated.getResourceMethods()) {
            resource.addMethod(method).handledBy(object, method.getInvocable().getHandlingMethod());
        }
        annotated.getChildResources().forEach(child -> resource.addChildResource(servedBy(object, child)));
        return resource.build();
    }

    /**
     * Dispatches a request to the resource for its path. The resource can obtain the Jetty request from the property
     * named after the request's class.
     */
    public void dispatch(Request request, byte[] body, Response response, Callback callback) {
        dispatch(request, () -> uri(request), Map.of(Request.class.getName(), request), body, response, callback);
    }

    /** Dispatches a request by a path that the caller has encoded. The resource gets the properties but no body. */
    void dispatch(Request request, String path, Map<String, Object> properties, Response response, Callback callback) {
        dispatch(request, () -> URI.create(BASE + path.substring(1)), properties, new byte[0], response, callback);
    }

    private void dispatch(
            Request request,
            Supplier<URI> uri,
            Map<String, Object> properties,
            byte[] body,
            Response response,
            Callback callback) {
        try {
            // Treat HEAD as GET: Jetty omits the body of the response but still reports its length.
            var method = HttpMethod.HEAD.is(request.getMethod()) ? HttpMethod.GET.asString() : request.getMethod();
            var context = new ContainerRequest(
                    BASE, uri.get(), method, ANYONE, new MapPropertiesDelegate(), application.getConfiguration());
            properties.forEach(context::setProperty);
            context.setEntityStream(new ByteArrayInputStream(body));
            context.setWriter(new BufferedResponseWriter(request, response, callback));
            application.handle(context);
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, callback, bug);
        }
    }

    private static URI uri(Request request) {
        var path = Request.getPathInContext(request);
        // JAX-RS ignores one trailing slash, but /metrics/ must not match /metrics.
        var exact = path.endsWith("/") && path.length() > 1 ? path + "/" : path;
        try {
            return new URI(BASE.getScheme(), BASE.getHost(), exact, null);
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException(
                    "Jetty accepted a path that java.net.URI rejects,"
                            + " so the request cannot be dispatched; this is an internal error",
                    impossible);
        }
    }

    private static final class BufferedResponseWriter implements ContainerResponseWriter {
        private final Request request;
        private final Response response;
        private final Callback callback;
        private final ByteArrayOutputStream2 body = new ByteArrayOutputStream2(512);

        BufferedResponseWriter(Request request, Response response, Callback callback) {
            this.request = request;
            this.response = response;
            this.callback = callback;
        }

        @Override
        public OutputStream writeResponseStatusAndHeaders(long length, ContainerResponse answer) {
            response.setStatus(answer.getStatus());
            // Jersey chooses a content type even if the resource has set one directly on Jetty's response.
            if (response.getHeaders().contains(HttpHeader.CONTENT_TYPE)) {
                answer.getHeaders().remove(HttpHeader.CONTENT_TYPE.asString());
            }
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

    /**
     * A security context without a user. Each resource authenticates the caller itself, from the contents of the
     * request.
     */
    private static final class AnonymousSecurityContext implements SecurityContext {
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

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.json.Json;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import io.quorummq.rest.transport.HttpsTls;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.FormFields;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/** An HTTP request to the console together with its response. All network I/O is non-blocking. */
record ConsoleExchange(Request request, Response response, Callback callback, String cookieName) {
    private static final int PARAMETERS_MAX = 256;
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    ConsoleRequestContext site() {
        return ConsoleRequestContext.of(request);
    }

    void requireMethod(String... allowed) {
        if (!List.of(allowed).contains(request.getMethod())) {
            var names = String.join(", ", allowed);
            response.getHeaders().put(HttpHeader.ALLOW, names);
            throw ProblemType.METHOD_NOT_ALLOWED.because(
                    "Method " + request.getMethod() + " is not supported; allowed: " + names);
        }
    }

    /** Reads the form parameters from the request body. */
    CompletableFuture<Map<String, String>> form(int bytesMax) {
        if (request.getLength() > bytesMax) {
            throw ProblemType.TOO_LARGE.because(
                    "The request body of " + request.getLength() + " bytes is too large; maximum: " + bytesMax);
        }
        var read = new CompletableFuture<Fields>();
        FormFields.onFields(
                request,
                UTF_8,
                PARAMETERS_MAX,
                bytesMax,
                Promise.Invocable.from(InvocationType.NON_BLOCKING, read::complete, read::completeExceptionally));
        return read.handle((fields, failure) -> {
            if (failure != null) {
                throw ProblemType.INVALID_REQUEST.because("Failed to read the form data: " + failure.getMessage());
            }
            return fields.stream().collect(Collectors.toMap(Fields.Field::getName, Fields.Field::getValue));
        });
    }

    /** Returns the client's address, for throttling and logs. */
    String address() {
        return site().client().getHostAddress();
    }

    List<X509Certificate> certificates() {
        return HttpsTls.clientCertificates(request);
    }

    /** Returns the session cookie, whose token is empty if the browser sent none. */
    SessionCookie cookie() {
        return SessionCookie.parse(Request.getCookies(request).stream()
                .filter(cookie -> cookie.getName().equals(cookieName))
                .map(HttpCookie::getValue)
                .findFirst()
                .orElse(""));
    }

    /** Sets the session cookie. An empty token deletes the cookie. */
    void setToken(String token) {
        Response.addCookie(
                response,
                HttpCookie.build(cookieName, token)
                        .path(Console.PATH)
                        .httpOnly(true)
                        .secure(site().isTls())
                        .sameSite(HttpCookie.SameSite.STRICT)
                        .maxAge(token.isEmpty() ? 0 : -1)
                        .build());
    }

    void respond(int status, String type, byte[] body) {
        response.setStatus(status);
        response.getHeaders()
                .put(HttpHeader.CONTENT_TYPE, type + ";charset=utf-8")
                .put(HttpHeader.CACHE_CONTROL, "no-store")
                .put("Content-Security-Policy", POLICY)
                .put("X-Content-Type-Options", "nosniff")
                .put("Referrer-Policy", "same-origin")
                .put("Cross-Origin-Resource-Policy", "same-origin");
        response.write(true, ByteBuffer.wrap(body), callback);
    }

    void respondWithProblem(Problem problem, Map<String, Object> members) {
        // Jetty closes a connection whose request body has not arrived, so the client must be told not to reuse it.
        if (!request.consumeAvailable()) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        respond(problem.status(), Problem.MEDIA_TYPE, Json.bytes(members));
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.MissingPrerequisite;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Drives a headless Chromium as a user would, locating elements by their visible text. Each step waits until it can be
 * performed.
 */
public final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("quorummq.browser.seconds", 120));
    private static final Path SCREENSHOTS = Path.of(System.getProperty("quorummq.screenshots", "target/screenshots"));
    private static final String ACTIVE_ROOT =
            "([...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body)";
    private static final String FITS =
            "[document.documentElement, ...document.querySelectorAll('dialog[open]')].every(one => one.scrollWidth <= one.clientWidth)";

    private final ChromeDriver driver;

    /**
     * Starts the browser. If Chromium or its driver is not on the PATH, the test is skipped with a prominent log
     * message, except in CI, where it fails.
     */
    public Browser() {
        var options = new ChromeOptions()
                .setBinary(program("chromium"))
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-dev-shm-usage",
                        "--disable-lcd-text",
                        "--hide-scrollbars",
                        "--no-proxy-server",
                        // Even a headless browser draws its toolbar and prepares processes for later pages, which
                        // takes about a third of its CPU time.
                        "--kiosk",
                        "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,BackForwardCache,RenderDocument,"
                                + "ProactivelySwapBrowsingInstance,SpareRendererForSitePerProcess",
                        // The test may be assigned this port, which browsers block by default because it belongs to
                        // another protocol.
                        "--explicitly-allowed-ports=10080",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        options.setExperimentalOption("prefs", Map.of("credentials_enable_service", false));
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox");
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver"))
                        .withTimeout(Duration.ofMinutes(2))
                        .build(),
                options);
    }

    private static File program(String name) {
        var found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> new File(directory, name))
                .filter(File::canExecute)
                .findFirst();
        if (found.isEmpty()) {
            MissingPrerequisite.skipTest(name + " is not on the PATH: install chromium and chromium-driver");
        }
        return found.orElseThrow();
    }

    /** Clears all cookies and opens the URL. */
    public Browser open(String url) {
        driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
        driver.get(url);
        return resize(1280, 800);
    }

    public String url() {
        return String.valueOf(driver.getCurrentUrl());
    }

    /** Replaces the tab by one that shows the URL and shares only the cookies, as a link from a colleague does. */
    public Browser openInNewTab(String url) {
        var before = driver.getWindowHandle();
        var opened = driver.switchTo().newWindow(WindowType.TAB).getWindowHandle();
        driver.switchTo().window(before).close();
        driver.switchTo().window(opened).get(url);
        return resize(1280, 800);
    }

    public Browser downloadTo(Path directory) {
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
        return this;
    }

    public Browser resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        return this;
    }

    /** Clicks the first link, button or box with the given name. */
    public Browser click(String name) {
        return eventually(() ->
                activeElementRoot().findElement(By.xpath("." + control(name))).click());
    }

    /**
     * Clicks the named control whenever it is present, until all given texts are shown. This is for an operation that a
     * user would repeat. The clicks are seconds apart, because a click can cancel the request of the previous one.
     */
    public Browser clickUntilText(String name, String... texts) {
        return eventually(Duration.ofSeconds(2), () -> {
            var shown = text();
            if (!Stream.of(texts).allMatch(shown::contains)) {
                activeElementRoot().findElements(By.xpath("." + control(name))).stream()
                        .findFirst()
                        .ifPresent(WebElement::click);
            }
            assertThat(shown).contains(texts);
        });
    }

    /** Clicks the named control in the table row that contains the given text. */
    public Browser click(String row, String name) {
        return eventually(() -> activeElementRoot()
                .findElement(By.xpath(row(row) + control(name)))
                .click());
    }

    /**
     * Clicks the first element with the given tag, such as a button or a checkbox, in the row that contains the given
     * text.
     */
    public Browser clickFirst(String row, String tag) {
        return eventually(() ->
                activeElementRoot().findElement(By.xpath(row(row) + "//" + tag)).click());
    }

    private static String row(String text) {
        return ".//tr[contains(., '" + text + "')]";
    }

    private static String control(String name) {
        return "//*[self::a or self::button or self::summary][normalize-space() = '" + name + "' or @aria-label = '"
                + name + "' or @title = '" + name + "']";
    }

    /** Replaces the contents of the named field. */
    public Browser fill(String name, String text) {
        return eventually(() -> activeElementRoot()
                .findElement(By.name(name))
                .sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text));
    }

    /** Chooses a file in the named file input. */
    public Browser upload(String name, Path file) {
        return eventually(() -> activeElementRoot().findElement(By.name(name)).sendKeys(file.toString()));
    }

    /** Selects an option in a drop-down list. */
    public Browser choose(String option) {
        return eventually(() -> activeElementRoot()
                .findElement(By.xpath(".//option[starts-with(., '" + option + "')]"))
                .click());
    }

    public Browser chooseTenant(String name) {
        return eventually(() -> driver.findElement(By.cssSelector("header option[value=" + name + "]"))
                .click());
    }

    /** Sends keystrokes to the focused element. */
    public Browser press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
        return this;
    }

    /**
     * Adds members to the node's responses to one API call, until the next page is opened. This shows states that a test
     * cluster cannot reach in time.
     */
    public Browser amendResponses(String call, String jsonObject) {
        driver.executeScript("""
            const [path, members, original] = ["api/" + arguments[0], JSON.parse(arguments[1]), window.fetch];
            window.fetch = async (url, options) => {
              const response = await original(url, options);
              return url === path && response.ok ? Response.json({ ...(await response.json()), ...members }) : response;
            };""", call, jsonObject);
        return this;
    }

    /** Presses Tab until the named control has the focus, and then Enter. */
    public Browser reachByKeyboard(String name) {
        var isFocused = "const focused = document.activeElement;"
                + " return focused.matches('a, button, summary') && [focused.innerText.trim(), focused.ariaLabel].includes(arguments[0])";
        return eventually(
                        Duration.ofMillis(1),
                        () -> assertThat(press(Keys.TAB).driver.executeScript(isFocused, name))
                                .as(name)
                                .isEqualTo(true))
                .press(Keys.ENTER);
    }

    /** Lets the node execute the next such call, but keeps its response from the page until {@link #releaseResponse}. */
    public Browser holdResponse(String call) {
        driver.executeScript("""
            const [path, original] = ["api/" + arguments[0], window.fetch];
            window.held = { ...Promise.withResolvers(), hasArrived: false };
            window.fetch = async (url, options) => {
              const response = await original(url, options);
              if (url === path) {
                [window.fetch, held.hasArrived] = [original, true];
                await held.promise;
              }
              return response;
            };""", call);
        return this;
    }

    public Browser releaseResponse() {
        awaitCondition("held.hasArrived").driver.executeScript("held.resolve()");
        return this;
    }

    /** Ends the held call as a broken connection would. */
    public Browser loseResponse() {
        awaitCondition("held.hasArrived").driver.executeScript("held.reject(new TypeError('Failed to fetch'))");
        return this;
    }

    /** Waits until the named field is marked as invalid, and is described by the text. */
    public Browser awaitErrorAt(String field, String text) {
        return eventually(() -> {
            var input = activeElementRoot().findElement(By.name(field));
            assertThat(input.getDomAttribute("aria-invalid")).as(text()).isEqualTo("true");
            assertThat(driver.findElement(By.id(input.getDomAttribute("aria-describedby")))
                            .getText())
                    .contains(text);
        });
    }

    /** Checks the page with axe-core: at the width of a phone, and in the other theme at the width of a desktop. */
    public Browser assertAccessible() throws IOException {
        awaitNoText("Loading…");
        if (!Boolean.TRUE.equals(driver.executeScript("return 'axe' in window"))) {
            try (var script = Browser.class.getResourceAsStream("/axe.min.js")) {
                driver.executeScript(new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        for (var width : List.of(360, 1280)) {
            resize(width, 800).awaitCondition(FITS);
            var violations = driver.executeScript("""
                document.documentElement.style.colorScheme = innerWidth < 1000 ? "dark" : "light";
                return axe.run().then(({ violations }) =>
                  violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)));""");
            assertThat((List<?>) violations).as("%s at %d pixels", url(), width).isEmpty();
        }
        return this;
    }

    /** Waits until all given texts are shown. Runs of whitespace are treated as a single space. */
    public Browser awaitText(String... texts) {
        return eventually(() -> assertThat(text()).contains(texts));
    }

    public Browser awaitNoText(String... texts) {
        return eventually(() -> assertThat(text()).doesNotContain(texts));
    }

    /** Waits until a JavaScript expression is true. */
    public Browser awaitCondition(String expression) {
        return eventually(() -> assertThat(driver.executeScript("return " + expression))
                .as(expression)
                .isEqualTo(true));
    }

    /** Returns the text of the open dialog, or of the page if no dialog is open. */
    public String text() {
        return String.valueOf(driver.executeScript("return " + ACTIVE_ROOT + ".innerText"))
                .replaceAll("\\s+", " ");
    }

    private WebElement activeElementRoot() {
        return (WebElement) driver.executeScript("return " + ACTIVE_ROOT);
    }

    private Browser eventually(ThrowingRunnable step) {
        return eventually(Duration.ofMillis(200), step);
    }

    private Browser eventually(Duration interval, ThrowingRunnable step) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(interval)
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(step);
        return this;
    }

    /** Takes a screenshot, after waiting until the page has loaded and is no wider than the window. */
    public Browser screenshot(String name) throws IOException {
        awaitNoText("Loading…")
                .awaitCondition(FITS)
                .awaitCondition("document.querySelector('h1, .card').matches('h1')");
        Files.write(
                Files.createDirectories(SCREENSHOTS).resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        return this;
    }

    /**
     * Returns the script errors and Content Security Policy violations since the previous call. Rejected API calls are
     * not counted as errors.
     */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(line -> !line.matches(".*/console/api/\\w+ - Failed to load resource.*"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}

package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.cli.testing.ApiRecording.Exchange;
import dev.runbook.cli.testing.ApiRecording.Request;
import dev.runbook.cli.testing.ApiRecording.Step;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class ApiReplayTest {
    private static final Request DISCOVER = createRequest("GET", "/apis/example.com/v1", "null");
    private static final Request CREATE = createRequest("POST", "/api/v1/namespaces", "{\"a\": 1}");

    private final ApiReplay replay = new ApiReplay(
            new ApiRecording(List.of(
                    new Step(
                            "prepare",
                            "",
                            List.of(
                                    answer(DISCOVER, 404),
                                    answer(DISCOVER, 404),
                                    answer(CREATE, 201),
                                    answer(DISCOVER, 200))),
                    new Step("check", "created"))),
            "");

    private static Request createRequest(String method, String uri, String body) {
        return new Request(method, uri, List.of(), JsonMapper.shared().readTree(body));
    }

    private static Exchange answer(Request request, int status) {
        return new Exchange(request, status, List.of(), "{}");
    }

    @BeforeEach
    void prepare() {
        replay.runShell("prepare");
    }

    @Test
    void givesOutputOfScriptOnlyAfterRecordedChange() {
        assertThatThrownBy(() -> replay.runShell("check")).hasMessageContaining("changes that were not made");
        replay.answer(CREATE);
        assertThat(replay.runShell("check")).isEqualTo("created");
    }

    @Test
    void refusesChangeWithOtherContent() {
        replay.answer(createRequest("POST", CREATE.uri(), "{\"a\": 2}"));
        assertThatThrownBy(replay::finish).hasMessageContaining("requests that are not recorded");
    }

    @Test
    void refusesRepeatedChange() {
        replay.answer(CREATE);
        replay.answer(CREATE);
        assertThatThrownBy(replay::finish).hasMessageContaining("requests that are not recorded");
    }

    @Test
    void answersDiscoveryByStateInsteadOfNumberOfRequests() {
        for (int count = 0; count < 3; count++) {
            assertThat(replay.answer(DISCOVER).status()).isEqualTo(404);
        }
        replay.answer(CREATE);
        assertThat(replay.answer(DISCOVER).status()).isEqualTo(200);
    }
}

package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretTextTest {

  private record Login(String user, SecretText password) {}

  @Test
  void nothing_that_prints_it_shows_it() throws JsonProcessingException {
    Login login = new Login("jane", SecretText.of("s3cr3t"));
    assertThat(login.password().text()).isEqualTo("s3cr3t");
    assertThat(List.of(login).toString()).contains("jane").doesNotContain("s3cr3t");
    assertThat(new ObjectMapper().writeValueAsString(login))
        .isEqualTo("{\"user\":\"jane\",\"password\":\"[redacted]\"}");
  }

  @Test
  void is_read_from_json_and_compared_by_content() throws JsonProcessingException {
    Login read =
        new ObjectMapper().readValue("{\"user\": \"jane\", \"password\": \"x\"}", Login.class);
    assertThat(read).isEqualTo(new Login("jane", SecretText.of("x")));
    assertThat(read).isNotEqualTo(new Login("jane", SecretText.of("y")));
  }
}

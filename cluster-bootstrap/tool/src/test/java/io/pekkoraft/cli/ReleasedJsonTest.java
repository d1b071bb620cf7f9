package io.pekkoraft.cli;

import static io.pekkoraft.cli.MockNodes.problem;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scripts read the JSON of {@code raft status} and {@code raft health}, so its format must not
 * change.
 */
@Tag("slow")
class ReleasedJsonTest {
  private final MockNodes nodes = new MockNodes("a", "b");

  @AfterEach
  void stop() {
    nodes.close();
  }

  private String json(String command, int exitCode) {
    return Run.raft(command, "--json", "--timeout=1m", "--node=" + nodes.address("a"))
        .endsWith(exitCode)
        .out()
        .replace('"', '\'')
        .replace("'" + nodes.address("a") + "'", "'A'")
        .replace("'" + nodes.address("b") + "'", "'B'");
  }

  @Test
  void a_status_has_the_released_fields_and_no_others() {
    nodes.on(
        "a GET /status",
        nodes.status("a", ",'groupIncarnation':'1f','version':'0.3.0','pid':7,'lastIndex':12"));
    nodes.on("b GET /status", problem(503, "Stopping", "no"));
    assertThat(json("status", 0))
        .isEqualTo(
            """
            {'leader':'a','members':[{'address':'A','error':'','id':'a','status':{'appliedIndex':9,\
            'groupIncarnation':'1f','lastIndex':12,'leader':'a','node':'a','peers':[\
            {'address':'pekko://s@a:1','http':'A','id':'a'},\
            {'address':'pekko://s@b:1','http':'B','id':'b'}],'pid':7,'reason':'','removed':false,\
            'role':'leader','stopped':false,'term':2,'version':'0.3.0','witness':false}},\
            {'address':'B','error':'because','id':'b','status':null}]}
            """);
  }

  @Test
  void a_health_report_has_the_released_fields_and_no_others() {
    String fields =
        """
        'detail':'a leads.','headline':'Writes succeed, but b needs attention',\
        'level':'degraded','problems':[{'members':['b'],'text':'slow'}],'writable':true\
        """;
    nodes.on("GET /health", "200 {" + fields + ",'later':1}");
    assertThat(json("health", 0)).isEqualTo("{" + fields + "}\n");
  }
}

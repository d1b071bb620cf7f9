package io.pekkoraft.cli;

import static io.pekkoraft.cli.MockNodes.HANG_UP;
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
  void health_derived_from_the_statuses_lists_the_problem_of_each_node_separately() {
    nodes.on("a GET /status", nodes.status("a", ",'reason':'slow'"));
    nodes.on("b GET /status", nodes.status("b", ",'reason':'slow'"));
    assertThat(json("health", 0))
        .isEqualTo(
            """
            {'detail':'a leads.','headline':'Writes succeed, but a and b need attention',\
            'level':'degraded','problems':[{'members':['a'],'text':'slow'},\
            {'members':['b'],'text':'slow'}],'writable':true}
            """);
  }

  @Test
  void health_reports_no_group_if_all_nodes_are_forming_or_removed() {
    nodes.on("a GET /status", nodes.status("a", ",'removed':true,'reason':'removed'"));
    nodes.on("b GET /status", "200 {'node':'b','role':'FORMING','reason':'it waits'}");
    nodes.on("b GET /members", problem(503, "NoLeader", "no"));
    assertThat(json("health", 1))
        .isEqualTo(
            """
            {'detail':'No node that answers is a member of a group.',\
            'headline':'No group: writes fail','level':'failing','problems':[\
            {'members':['a'],'text':'removed'},{'members':['b'],'text':'it waits'}],\
            'writable':false}
            """);
  }

  @Test
  void health_asks_the_followers_if_the_leader_stops_answering_during_the_command() {
    nodes.on("a GET /members", HANG_UP);
    assertThat(json("health", 0)).contains("'headline':'The leader a does not answer'");
  }

  @Test
  void health_takes_the_member_list_from_the_leader() {
    nodes.leader = "b";
    nodes.on("a GET /members", "200 {'members':[{'id':'a','address':'','votes':true}]}");
    assertThat(json("health", 0)).contains("'detail':'b leads. All voters answer, but");
  }
}

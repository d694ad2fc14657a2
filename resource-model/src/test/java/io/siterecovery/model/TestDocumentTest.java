package io.siterecovery.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TestDocumentTest {

  private static final String SPEC =
      "{'protectionGroupRef':{'name':'db'},'testNamespace':'lab','retentionTime':'1h30m','verification':{'probes':[{'name':'sql','vm':'db-1','tcp':{'port':5432}}]}}";
  private static final String FAILED =
      "'result':'Failed','group':'shop/db','cluster':'west','finishedAt':'2027-01-09T02:00:00Z','virtualMachines':[{'name':'db-1','state':'Verified','seconds':61},{'name':'db-2','state':'Failed','message':'<img src=x> 100%'}]";

  @Test
  void the_report_has_a_result_for_each_vm_and_says_where_the_test_vms_are() throws Exception {
    assertThat(page("{'phase':'Failed'," + FAILED + "}"))
        .containsSubsequence(
            "The test failed. Copies of 1 of 2 VMs",
            "kept in namespace lab on west",
            "removed at 2027-01-09 03:30:00 UTC",
            "db-1",
            "Passed",
            "1 min 1 s",
            "db-2",
            "Failed",
            "&lt;img src=x&gt; 100%",
            "sql: connect to port 5432 of db-1",
            "Not checked")
        .doesNotContain("<img");
  }

  @Test
  void removed_test_vms_are_not_reported_as_kept() throws Exception {
    assertThat(page("{'removedAt':'2027-01-09T02:05:00Z'," + FAILED + "}"))
        .contains("were removed at 2027-01-09 02:05:00 UTC")
        .doesNotContain("kept");
  }

  @Test
  void a_test_that_could_not_start_is_inconclusive() throws Exception {
    assertThat(page("{'result':'Failed','message':'no space','report':{'inconclusive':true}}"))
        .contains("was inconclusive", "Cause: no space")
        .doesNotContain("The test failed", "test VMs");
  }

  @Test
  void the_warnings_about_a_vm_are_in_its_own_report_and_in_that_of_its_run() throws Exception {
    String vm =
        "{'name':'web','state':'Failed','message':'did not start','warnings':['old','<new>']}";
    assertThat(page("{'result':'Failed','virtualMachines':[" + vm + "]}"))
        .containsSubsequence("Last warnings", "web", "old", "web", "&lt;new&gt;");
    assertThat(page("{" + FAILED + "}")).doesNotContain("Last warnings");
    assertThat(GroupOutcome.Vm.of(read(vm, TestFailoverStatus.Machine.class)).message())
        .isEqualTo("did not start; last warnings: <new>; old");
  }

  @Test
  void a_test_of_an_earlier_time_is_no_evidence_for_a_failover() throws Exception {
    assertThat(page("{'result':'Succeeded','earlierData':'snapshots from last night'}"))
        .containsSubsequence("does not show whether the group can fail over", "last night");
  }

  @Test
  void the_report_lists_the_networks_that_were_used_and_warns_of_their_guests() throws Exception {
    String networks =
        "{'result':'Succeeded','networks':{'type':'Bridge','node':'n1','verified':true,'warnings':['db needs DHCP'],'kept':[{'name':'shop/front','testNetwork':'net-a','virtualMachines':['web']},{'name':'shop/back','testNetwork':'net-b','virtualMachines':['db']}]}}";
    assertThat(page(networks))
        .containsSubsequence(
            "db needs DHCP. db and web share no network",
            "Networks that were kept",
            "shop/front",
            "net-a (bridge on node n1)",
            "web");
    assertThat(page(networks.replace("'verified':true,", ""))).doesNotContain("shop/front");
  }

  @Test
  void the_report_of_a_plan_warns_of_a_missing_gateway_once() throws Exception {
    String group =
        "{'group':'shop/a','total':2,'succeeded':2,'networks':{'type':'Bridge','verified':true,'warnings':['db and web share no network and would need a gateway, which test networks do not have'],'kept':[{'name':'shop/front','testNetwork':'net-a','virtualMachines':['web']},{'name':'shop/back','testNetwork':'net-b','virtualMachines':['db']}]}}";
    assertThat(
            NetworkReport.ofPlan(List.of(read(group, GroupOutcome.class)))
                .findings()
                .getFirst()
                .detail())
        .startsWith("shop/db and shop/web share no network")
        .containsOnlyOnce("gateway");
  }

  private static String page(String status) throws JsonProcessingException {
    return ReportPage.render(
        ReportDocument.ofTest(
            "t",
            "uid",
            read(SPEC, TestFailoverSpec.class),
            read(status, TestFailoverStatus.class)));
  }

  private static <T extends Record> T read(String json, Class<T> type)
      throws JsonProcessingException {
    return ResourceJson.read("", ResourceJson.mapper().readTree(json.replace('\'', '"')), type);
  }
}

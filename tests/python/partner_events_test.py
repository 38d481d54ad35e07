"""Events of Partner Central, which come by SQS: they bring changes before the lists do."""

import json

from lake import wait_until
from partner_central_reconcile_test import stages
from partner_central_test import connect, differs, run, standin
from servers import client


def test_an_event_brings_a_change_before_its_time(acme, sqs):
    queue = client("sqs", sqs).create_queue(QueueName="partner-central")["QueueUrl"]
    with standin(generate=20) as source:
        connect(acme, source, poll_seconds=3600, events_queue_url=queue)
        acme.cli("run", "start", "--tenant", "acme", "pc", "--mode", "streaming")
        wait_until("all are there", lambda: not differs(acme, source), 60)
        source.advance(seconds=60, changes=5)
        assert differs(acme, source)
        event = {
            "detail-type": "Opportunity Updated",
            "source": "aws.partnercentral-selling",
            "detail": {},
        }
        client("sqs", sqs).send_message(QueueUrl=queue, MessageBody=json.dumps(event))
        wait_until("what changed is read", lambda: not differs(acme, source), 30)
        left = {"QueueUrl": queue, "AttributeNames": ["ApproximateNumberOfMessages"]}
        assert client("sqs", sqs).get_queue_attributes(**left)["Attributes"] == {
            "ApproximateNumberOfMessages": "0"
        }


def test_an_event_brings_a_change_that_no_list_shows(acme, sqs):
    queues, query = (
        client("sqs", sqs),
        "SELECT pc_opportunity_id, aws_stage FROM partner_central_opportunity",
    )
    queue = queues.create_queue(QueueName="named")["QueueUrl"]
    with standin(generate=30) as source:
        connect(
            acme,
            source,
            streams=["opportunity", "aws_opportunity_summary"],
            poll_seconds=3600,
            events_queue_url=queue,
        )
        run(acme)
        before = stages(source)
        wait_until(
            "the opportunities have AWS's stage",
            lambda: before.items() <= dict(acme.sql(query)).items(),
        )
        source.advance(3600, 20, kinds={"aws-side": 1})
        after = stages(source)
        of_aws, of_sandbox, *_ = sorted(key for key in after if after[key] != before[key])
        acme.cli("run", "start", "--tenant", "acme", "pc", "--mode", "streaming")

        def is_read():
            # Again and again: what comes before a reader listens is left to the lists.
            for catalog, key in (("Sandbox", of_sandbox), ("AWS", "O0000000"), ("AWS", of_aws)):
                detail = {
                    "schemaVersion": "1",
                    "catalog": catalog,
                    "opportunity": {"identifier": key},
                }
                queues.send_message(
                    QueueUrl=queue,
                    MessageBody=json.dumps(
                        {"detail-type": "Opportunity Updated", "detail": detail}
                    ),
                )
            return dict(acme.sql(query))[of_aws] == after[of_aws]

        wait_until("what the event names is read", is_read, 60)
        assert dict(acme.sql(query))[of_sandbox] == before[of_sandbox]
        assert acme.sql(
            "SELECT count(*) FROM system.dead_letters WHERE source_key = 'O0000000'"
        ) == [(0,)]


def test_events_bring_leads_before_their_lists_are_read_again(acme, sqs):
    queues = client("sqs", sqs)
    queue = queues.create_queue(QueueName="leads")["QueueUrl"]
    with standin(generate=60) as source:
        connect(
            acme,
            source,
            streams=["engagement", "engagement_invitation"],
            poll_seconds=3600,
            events_queue_url=queue,
        )
        acme.cli("run", "start", "--tenant", "acme", "pc", "--mode", "streaming")

        def stored():
            return {
                key
                for table in ("engagement", "invitation")
                for (key,) in acme.sql(f"SELECT _source_key FROM partner_central_{table}")
            }

        def told():
            return {*source.truth("engagement"), *source.truth("engagement_invitation")}

        def tell(kind, names):
            """Sends events until what they name is stored: a reader listens after its pass."""

            def is_read():
                for key in ("nothing", *names):
                    detail = (
                        {"engagementInvitation": {"id": key}}
                        if kind == "invitation"
                        else {"engagement": {"engagementId": key}}
                    )
                    queues.send_message(
                        QueueUrl=queue,
                        MessageBody=json.dumps({"detail": {"catalog": "AWS", **detail}}),
                    )
                return names <= stored()

            assert names
            wait_until(f"the {kind} is read", is_read, 60)

        wait_until("the lists are read", lambda: stored() == told(), 60)
        source.advance(60, 2, kinds={"invite-lead": 1})
        named, passed_over = sorted(set(source.truth("engagement_invitation")) - stored())
        tell("invitation", {named})
        assert acme.sql(
            f"SELECT count(*) FROM partner_central_invitation WHERE _source_key = '{passed_over}'"
        ) == [(0,)]
        lead = f"SELECT count(*) FROM partner_central_lead WHERE record_id = '{named}'"
        wait_until("it is a lead", lambda: acme.sql(lead) == [(1,)], 30)
        source.advance(60, 2, kinds={"accept": 1})
        tell("engagement", set(source.truth("engagement")) - stored())
        assert acme.sql("SELECT count(*) FROM system.dead_letters") == [(0,)]

"""Serves moto on loopback, with the EKS operations that it lacks.

The added operations keep state and enforce the few rules that the tests rely on: existing subnets, and
compatible versions. They are written from the EKS API reference, and are no evidence of how AWS behaves.
Each request is printed as one line of JSON.
"""

import io
import json
import os
import re
import uuid
from typing import Any

from moto.ec2.models import ec2_backends
from moto.ec2.models.launch_templates import LaunchTemplate, LaunchTemplateBackend
from moto.eks import models
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from werkzeug import Request, Response, run_simple

Json = dict[str, Any]

ACCOUNT = "123456789012"
VERSIONS = {"1.34": "EXTENDED_SUPPORT", "1.35": "STANDARD_SUPPORT", "1.36": "STANDARD_SUPPORT"}
ADDON_NAMES = ["vpc-cni", "coredns", "kube-proxy", "aws-ebs-csi-driver"]
UPDATE_DONE = {"update": {"id": str(uuid.uuid4()), "status": "Successful"}}

moto = DomainDispatcherApplication(create_backend_app)
addons: dict[tuple[str, str], Json] = {}
region_settings = {"defaultVersion": "1.35"}


class ApiError(Exception):
    """An error response of the EKS API."""

    def __init__(self, message: str, kind: str = "InvalidParameterException", status: int = 400) -> None:
        super().__init__(message)
        self.response = Response(json.dumps({"message": message}), status, {"x-amzn-errortype": kind})


def correct_moto() -> None:
    """Removes the differences from AWS that would show up as changes in every plan."""
    # The default endpoint is an invented host below amazonaws.com, which clients would try to contact.
    models.ENDPOINT_TEMPLATE = os.environ["CLUSTER_ENDPOINT"]
    models.DEFAULT_REMOTE_ACCESS = None
    models.DEFAULT_DISK_SIZE = None
    create_template = LaunchTemplateBackend.create_launch_template

    def create_without_own_tags(backend: Any, name: str, description: str, data: Json, tags: Json) -> Any:
        specifications = data.get("TagSpecifications", [])
        data["TagSpecifications"] = [one for one in specifications if one["ResourceType"] != "launch-template"]
        return create_template(backend, name, description, data, tags)

    LaunchTemplateBackend.create_launch_template = create_without_own_tags
    LaunchTemplate.tags = property(LaunchTemplate.get_tags, lambda _template, _tags: None)


def addon_version(kubernetes: str) -> str:
    return f"v{kubernetes}.0-eksbuild.1"


def minor_of(version: str) -> int:
    return int(version.split(".")[1])


class EksExtension:
    """Handles one request to the EKS API."""

    def __init__(self, request: Request, region: str, body: Json) -> None:
        self.request = request
        self.region = region
        self.body = body
        self.clusters = models.eks_backends[ACCOUNT][region].clusters

    def handle(self) -> Json | Response | None:
        """Returns None for the requests that moto handles alone."""
        match [self.request.method, *self.request.path.strip("/").split("/")]:
            case ["GET", "cluster-versions"]:
                return self.describe_versions()
            case ["GET", "addons", "supported-versions"]:
                return self.describe_addon_versions()
            case ["POST", "clusters"]:
                return self.create_cluster()
            case ["POST", "clusters", name, "updates"]:
                return self.upgrade_cluster(self.clusters[name])
            case ["POST", "clusters", name, "update-config"]:
                return self.update_cluster(self.clusters[name])
            case ["GET", "clusters", _, "updates", _]:
                return UPDATE_DONE
            case ["POST", "clusters", name, "node-groups"]:
                return self.create_node_group(self.clusters[name])
            case ["POST", "clusters", name, "node-groups", group, "update-version"]:
                return self.replace_nodes(self.clusters[name], group)
            case ["POST", "clusters", name, "addons"]:
                return self.create_addon(self.clusters[name])
            case [method, "clusters", name, "addons", addon, *_]:
                return self.access_addon(method, name, addon)
            case ["POST", "tags", *arn]:
                return self.add_tags("/".join(arn))
            case ["POST", "emulator", "region"]:
                region_settings.update(self.body)
                return {}
            case ["POST", "emulator", "clusters", name]:
                vars(self.clusters[name]).update(self.body)
                return {}
        return None

    def describe_versions(self) -> Json:
        default = region_settings["defaultVersion"]
        return {
            "clusterVersions": [
                {"clusterVersion": version, "versionStatus": status, "defaultVersion": version == default}
                for version, status in VERSIONS.items()
            ]
        }

    def describe_addon_versions(self) -> Json:
        name = self.request.args["addonName"]
        kubernetes = self.request.args["kubernetesVersion"]
        compatibility = {"clusterVersion": kubernetes, "defaultVersion": True}
        version = {"addonVersion": addon_version(kubernetes), "compatibilities": [compatibility]}
        return {"addons": [{"addonName": name, "addonVersions": [version]}] if name in ADDON_NAMES else []}

    def create_cluster(self) -> Response:
        self.require_subnets(self.body["resourcesVpcConfig"].get("subnetIds", []))
        response = Response.from_app(moto, self.request.environ)
        if response.status_code == 200:
            cluster = self.clusters[self.body["name"]]
            cluster.access_config = self.body.get("accessConfig")
            cluster.upgrade_policy = self.body.get("upgradePolicy")
        return response

    def upgrade_cluster(self, cluster: Any) -> Json:
        if minor_of(self.body["version"]) != minor_of(cluster.version) + 1:
            raise ApiError(f"Unsupported update from {cluster.version} to {self.body['version']}")
        cluster.version = self.body["version"]
        return UPDATE_DONE

    def update_cluster(self, cluster: Any) -> Json:
        cluster.resources_vpc_config.update(self.body.get("resourcesVpcConfig", {}))
        cluster.upgrade_policy = self.body.get("upgradePolicy", cluster.upgrade_policy)
        return UPDATE_DONE

    def create_node_group(self, cluster: Any) -> Response:
        self.require_subnets(self.body["subnets"])
        version = self.node_version(cluster, cluster.version)
        response = Response.from_app(moto, self.request.environ)
        if response.status_code == 200:
            cluster.nodegroups[self.body["nodegroupName"]].version = version
        return response

    def replace_nodes(self, cluster: Any, name: str) -> Json:
        group = cluster.nodegroups[name]
        group.version = self.node_version(cluster, group.version)
        group.launch_template.update(self.body.get("launchTemplate", {}))
        return UPDATE_DONE

    def node_version(self, cluster: Any, default: str) -> str:
        if self.body.get("version", cluster.version) != cluster.version:
            raise ApiError(f"Nodes must have the version of the cluster, {cluster.version}")
        return self.body.get("version", default)

    def require_subnets(self, ids: list[str]) -> None:
        known = {subnet.id for subnet in ec2_backends[ACCOUNT][self.region].describe_subnets()}
        for subnet in ids:
            if subnet not in known:
                raise ApiError(f"The subnet ID '{subnet}' does not exist")

    def create_addon(self, cluster: Any) -> Json:
        name = self.body["addonName"]
        self.require_compatible_addon(cluster)
        addons[cluster.name, name] = {
            "addonVersion": addon_version(cluster.version),
            **self.body,
            "clusterName": cluster.name,
            "addonArn": f"{cluster.arn.replace(':cluster/', ':addon/')}/{name}/{uuid.uuid4()}",
            "status": "ACTIVE",
        }
        return {"addon": addons[cluster.name, name]}

    def access_addon(self, method: str, cluster: str, name: str) -> Json:
        if (cluster, name) not in addons:
            raise ApiError(f"No addon: {name}", "ResourceNotFoundException", 404)
        if method == "POST":
            self.require_compatible_addon(self.clusters[cluster])
            addons[cluster, name].update(self.body)
            return UPDATE_DONE
        return {"addon": addons.pop((cluster, name)) if method == "DELETE" else addons[cluster, name]}

    def require_compatible_addon(self, cluster: Any) -> None:
        expected = addon_version(cluster.version)
        if self.body.get("addonVersion", expected) != expected:
            raise ApiError(f"Addon version {self.body['addonVersion']} is not supported with {cluster.version}")

    def add_tags(self, arn: str) -> Json:
        tags = {addon["addonArn"]: addon["tags"] for addon in addons.values()}
        for cluster in self.clusters.values():
            tags |= {resource.arn: resource.tags for resource in [cluster, *cluster.nodegroups.values()]}
        tags[arn].update(self.body["tags"])
        return {}


@Request.application
def application(request: Request) -> Any:
    data = request.get_data()
    request.environ["wsgi.input"] = io.BytesIO(data)
    scope = re.search(r"/\d{8}/([\w-]+)/([\w-]+)/", request.headers.get("Authorization", ""))
    region, service = scope.groups() if scope else ("", "")
    action = re.search(rb"(?:^|&)Action=(\w+)", data)
    operation = action[1].decode() if action else f"{request.method} {request.path}"
    os.write(1, f"{json.dumps({'service': service, 'region': region, 'operation': operation})}\n".encode())
    if service != "eks":
        return moto
    try:
        answer = EksExtension(request, region, json.loads(data or "{}")).handle()
    except ApiError as error:
        return error.response
    return Response(json.dumps(answer), content_type="application/json") if isinstance(answer, dict) else answer or moto


correct_moto()
run_simple("127.0.0.1", int(os.environ["EMULATOR_PORT"]), application, threaded=True)

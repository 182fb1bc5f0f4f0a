- pulumi:pulumi:Stack$pulumi:providers:aws::aws:
    defaultTags: '{"tags":{"orrery.dev/cluster":"orrery","orrery.dev/owner":"sample","orrery.dev/ttl":"8h","app.kubernetes.io/managed-by":"orrery"}}'
    region: eu-west-1
    skipCredentialsValidation: "false"
    skipRegionValidation: "true"
- {pulumi:pulumi:Stack$orrery:eks:EksNetwork::network: {}}
- {orrery:eks:EksNetwork$aws:ec2/vpc:Vpc::network-vpc: {cidrBlock: 10.0.0.0/16, enableDnsHostnames: true}}
- {orrery:eks:EksNetwork$aws:ec2/internetGateway:InternetGateway::network-gateway: {vpcId: network-vpc-id}}
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-public-a:
    availabilityZone: eu-west-1a
    cidrBlock: 10.0.0.0/24
    mapPublicIpOnLaunch: false
    tags: {kubernetes.io/role/elb: "1"}
    vpcId: network-vpc-id
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-public-b:
    availabilityZone: eu-west-1b
    cidrBlock: 10.0.1.0/24
    mapPublicIpOnLaunch: false
    tags: {kubernetes.io/role/elb: "1"}
    vpcId: network-vpc-id
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-private-a:
    availabilityZone: eu-west-1a
    cidrBlock: 10.0.64.0/19
    mapPublicIpOnLaunch: false
    tags: {kubernetes.io/role/internal-elb: "1"}
    vpcId: network-vpc-id
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-private-b:
    availabilityZone: eu-west-1b
    cidrBlock: 10.0.96.0/19
    mapPublicIpOnLaunch: false
    tags: {kubernetes.io/role/internal-elb: "1"}
    vpcId: network-vpc-id
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-control-a: {availabilityZone: eu-west-1a, cidrBlock: 10.0.16.0/28, mapPublicIpOnLaunch: false, tags: {}, vpcId: network-vpc-id}
- orrery:eks:EksNetwork$aws:ec2/subnet:Subnet::network-control-b: {availabilityZone: eu-west-1b, cidrBlock: 10.0.16.16/28, mapPublicIpOnLaunch: false, tags: {}, vpcId: network-vpc-id}
- {orrery:eks:EksNetwork$aws:ec2/eip:Eip::network-nat-address: {domain: vpc}}
- {orrery:eks:EksNetwork$aws:ec2/natGateway:NatGateway::network-nat: {subnetId: network-public-a-id}}
- {orrery:eks:EksNetwork$aws:ec2/routeTable:RouteTable::network-public-routes: {vpcId: network-vpc-id}}
- orrery:eks:EksNetwork$aws:ec2/route:Route::network-public-route: {destinationCidrBlock: 0.0.0.0/0, gatewayId: network-gateway-id, routeTableId: network-public-routes-id}
- orrery:eks:EksNetwork$aws:ec2/routeTableAssociation:RouteTableAssociation::network-public-routes-0: {routeTableId: network-public-routes-id, subnetId: network-public-a-id}
- orrery:eks:EksNetwork$aws:ec2/routeTableAssociation:RouteTableAssociation::network-public-routes-1: {routeTableId: network-public-routes-id, subnetId: network-public-b-id}
- {orrery:eks:EksNetwork$aws:ec2/routeTable:RouteTable::network-private-routes: {vpcId: network-vpc-id}}
- orrery:eks:EksNetwork$aws:ec2/route:Route::network-private-route: {destinationCidrBlock: 0.0.0.0/0, natGatewayId: network-nat-id, routeTableId: network-private-routes-id}
- orrery:eks:EksNetwork$aws:ec2/routeTableAssociation:RouteTableAssociation::network-private-routes-0: {routeTableId: network-private-routes-id, subnetId: network-private-a-id}
- orrery:eks:EksNetwork$aws:ec2/routeTableAssociation:RouteTableAssociation::network-private-routes-1: {routeTableId: network-private-routes-id, subnetId: network-private-b-id}
- {pulumi:pulumi:Stack$orrery:eks:EksCluster::cluster: {}}
- orrery:eks:EksCluster$aws:iam/role:Role::cluster-role:
    assumeRolePolicy: '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"eks.amazonaws.com"}}]}'
- orrery:eks:EksCluster$aws:iam/rolePolicyAttachment:RolePolicyAttachment::cluster-AmazonEKSClusterPolicy: {policyArn: arn:aws:iam::aws:policy/AmazonEKSClusterPolicy}
- orrery:eks:EksCluster$aws:eks/cluster:Cluster::cluster:
    accessConfig: {authenticationMode: API, bootstrapClusterCreatorAdminPermissions: true}
    kubernetesNetworkConfig: {serviceIpv4Cidr: 172.20.0.0/16}
    name: orrery
    roleArn: arn:aws:sample:aws:iam/role:Role
    upgradePolicy: {supportType: STANDARD}
    version: "1.35"
    vpcConfig:
      endpointPrivateAccess: true
      endpointPublicAccess: true
      publicAccessCidrs: [203.0.113.0/24]
      subnetIds: [network-control-a-id, network-control-b-id]
- orrery:eks:EksCluster$aws:eks/addon:Addon::cluster-vpc-cni:
    addonName: vpc-cni
    addonVersion: v1.35.0-eksbuild.1
    clusterName: orrery
    configurationValues: '{"enableNetworkPolicy":"true"}'
    resolveConflictsOnCreate: OVERWRITE
    resolveConflictsOnUpdate: OVERWRITE
- orrery:eks:EksCluster$aws:iam/role:Role::cluster-nodes-role:
    assumeRolePolicy: '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"ec2.amazonaws.com"}}]}'
- orrery:eks:EksCluster$aws:iam/rolePolicyAttachment:RolePolicyAttachment::cluster-nodes-AmazonEKSWorkerNodePolicy: {policyArn: arn:aws:iam::aws:policy/AmazonEKSWorkerNodePolicy}
- orrery:eks:EksCluster$aws:iam/rolePolicyAttachment:RolePolicyAttachment::cluster-nodes-AmazonEKS_CNI_Policy: {policyArn: arn:aws:iam::aws:policy/AmazonEKS_CNI_Policy}
- orrery:eks:EksCluster$aws:iam/rolePolicyAttachment:RolePolicyAttachment::cluster-nodes-AmazonEC2ContainerRegistryPullOnly: {policyArn: arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryPullOnly}
- orrery:eks:EksCluster$aws:ec2/launchTemplate:LaunchTemplate::cluster-nodes-template:
    blockDeviceMappings: [{deviceName: /dev/xvda, ebs: {deleteOnTermination: "true", encrypted: "true", volumeSize: 50, volumeType: gp3}}]
    metadataOptions: {httpPutResponseHopLimit: 1, httpTokens: required}
    tagSpecifications:
      - {resourceType: instance, tags: {app.kubernetes.io/managed-by: orrery, orrery.dev/cluster: orrery, orrery.dev/owner: sample}}
      - {resourceType: volume, tags: {app.kubernetes.io/managed-by: orrery, orrery.dev/cluster: orrery, orrery.dev/owner: sample}}
      - resourceType: network-interface
        tags: {app.kubernetes.io/managed-by: orrery, orrery.dev/cluster: orrery, orrery.dev/owner: sample}
- orrery:eks:EksCluster$aws:eks/nodeGroup:NodeGroup::cluster-nodes:
    amiType: AL2023_x86_64_STANDARD
    clusterName: orrery
    instanceTypes: [m7i.xlarge]
    launchTemplate: {id: cluster-nodes-template-id, version: undefined}
    nodeRoleArn: arn:aws:sample:aws:iam/role:Role
    scalingConfig: {desiredSize: 3, maxSize: 3, minSize: 3}
    subnetIds: [network-private-a-id, network-private-b-id]
    version: "1.35"
- orrery:eks:EksCluster$aws:eks/addon:Addon::cluster-coredns:
    addonName: coredns
    addonVersion: v1.35.0-eksbuild.1
    clusterName: orrery
    resolveConflictsOnCreate: OVERWRITE
    resolveConflictsOnUpdate: OVERWRITE
- orrery:eks:EksCluster$aws:eks/addon:Addon::cluster-kube-proxy:
    addonName: kube-proxy
    addonVersion: v1.35.0-eksbuild.1
    clusterName: orrery
    resolveConflictsOnCreate: OVERWRITE
    resolveConflictsOnUpdate: OVERWRITE
- orrery:eks:EksCluster$aws:iam/openIdConnectProvider:OpenIdConnectProvider::cluster-oidc: {clientIdLists: [sts.amazonaws.com], url: https://oidc.sample.eks.amazonaws.com/id/SAMPLE}
- orrery:eks:EksCluster$aws:iam/role:Role::cluster-volumes-role:
    assumeRolePolicy: '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity","Principal":{"Federated":"arn:aws:sample:aws:iam/openIdConnectProvider:OpenIdConnectProvider"},"Condition":{"StringEquals":{"oidc.sample.eks.amazonaws.com/id/SAMPLE:sub":"system:serviceaccount:kube-system:ebs-csi-controller-sa","oidc.sample.eks.amazonaws.com/id/SAMPLE:aud":"sts.amazonaws.com"}}}]}'
- orrery:eks:EksCluster$aws:iam/rolePolicyAttachment:RolePolicyAttachment::cluster-volumes-policy: {policyArn: arn:aws:iam::aws:policy/service-role/AmazonEBSCSIDriverPolicy}
- orrery:eks:EksCluster$aws:eks/addon:Addon::cluster-aws-ebs-csi-driver:
    addonName: aws-ebs-csi-driver
    addonVersion: v1.35.0-eksbuild.1
    clusterName: orrery
    resolveConflictsOnCreate: OVERWRITE
    resolveConflictsOnUpdate: OVERWRITE
    serviceAccountRoleArn: arn:aws:sample:aws:iam/role:Role
- orrery:eks:EksCluster$pulumi:providers:kubernetes::cluster-kubernetes:
    kubeconfig: '{"apiVersion":"v1","kind":"Config","clusters":[{"name":"orrery","cluster":{"server":"https://sample.eks.amazonaws.com","certificate-authority-data":"c2FtcGxl"}}],"users":[{"name":"orrery","user":{"exec":{"apiVersion":"client.authentication.k8s.io/v1beta1","command":"aws","args":["--region","eu-west-1","eks","get-token","--cluster-name","orrery","--output","json"],"interactiveMode":"Never"}}}],"contexts":[{"name":"orrery","context":{"cluster":"orrery","user":"orrery"}}],"current-context":"orrery"}'
- orrery:eks:EksCluster$kubernetes:storage.k8s.io/v1:StorageClass::cluster-storage:
    allowVolumeExpansion: true
    metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}, name: gp3}
    parameters:
      csi.storage.k8s.io/fstype: ext4
      encrypted: "true"
      tagSpecification_1: orrery.dev/cluster=orrery
      tagSpecification_2: orrery.dev/owner=sample
      tagSpecification_3: orrery.dev/ttl=8h
      tagSpecification_4: app.kubernetes.io/managed-by=orrery
      type: gp3
    provisioner: ebs.csi.aws.com
    reclaimPolicy: Delete
    volumeBindingMode: WaitForFirstConsumer
- {orrery:eks:EksCluster$orrery:eks:EksIngress::cluster-ingress: {}}
- orrery:eks:EksIngress$kubernetes:core/v1:Namespace::cluster-ingress-namespace: {metadata: {labels: {app.kubernetes.io/managed-by: orrery, pod-security.kubernetes.io/enforce: restricted}, name: traefik}}
- orrery:eks:EksIngress$kubernetes:core/v1:ServiceAccount::cluster-ingress-account:
    automountServiceAccountToken: false
    metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}, name: traefik, namespace: traefik}
- orrery:eks:EksIngress$kubernetes:rbac.authorization.k8s.io/v1:ClusterRole::cluster-ingress-role:
    metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}, name: traefik}
    rules:
      - {apiGroups: [""], resources: [services, secrets, nodes], verbs: [get, list, watch]}
      - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
      - {apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses], verbs: [get, list, watch]}
      - {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
- orrery:eks:EksIngress$kubernetes:rbac.authorization.k8s.io/v1:ClusterRoleBinding::cluster-ingress-binding:
    metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}, name: traefik}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik}
    subjects: [{kind: ServiceAccount, name: traefik, namespace: traefik}]
- orrery:eks:EksIngress$kubernetes:apps/v1:Deployment::cluster-ingress-controller:
    metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}, name: traefik, namespace: traefik}
    spec:
      replicas: 2
      selector: {matchLabels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}}
      template:
        metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}}
        spec:
          automountServiceAccountToken: true
          containers:
            - args:
                - --entrypoints.web.address=:8000
                - --entrypoints.websecure.address=:8443
                - --entrypoints.traefik.address=:8080
                - --entrypoints.websecure.http.tls=true
                - --providers.kubernetesingress=true
                - --providers.kubernetesingress.ingressclass=traefik
                - --providers.kubernetesingress.ingressendpoint.publishedservice=traefik/traefik
                - --ping=true
                - --global.checknewversion=false
                - --global.sendanonymoususage=false
              image: docker.io/library/traefik:v3.7.13@sha256:24841fe2de7304c149343d877d2923b4c8800a38ba015dea9174c23b20e344a0
              livenessProbe: {httpGet: {path: /ping, port: probes}, initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 2}
              name: traefik
              ports: [{containerPort: 8000, name: web}, {containerPort: 8443, name: websecure}, {containerPort: 8080, name: probes}]
              readinessProbe: {httpGet: {path: /ping, port: probes}, periodSeconds: 5, timeoutSeconds: 2}
              resources: {limits: {memory: 256Mi}, requests: {cpu: 100m, memory: 128Mi}}
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
          enableServiceLinks: false
          securityContext:
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile: {type: RuntimeDefault}
          serviceAccountName: traefik
          topologySpreadConstraints:
            - labelSelector: {matchLabels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}}
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
- orrery:eks:EksIngress$kubernetes:policy/v1:PodDisruptionBudget::cluster-ingress-budget:
    metadata: {labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}, name: traefik, namespace: traefik}
    spec: {minAvailable: 1, selector: {matchLabels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}}}
- orrery:eks:EksIngress$kubernetes:networking.k8s.io/v1:IngressClass::cluster-ingress-class: {metadata: {name: traefik}, spec: {controller: traefik.io/ingress-controller}}
- orrery:eks:EksIngress$kubernetes:core/v1:Service::cluster-ingress-balancer:
    metadata:
      annotations:
        service.beta.kubernetes.io/aws-load-balancer-additional-resource-tags: orrery.dev/cluster=orrery,orrery.dev/owner=sample,orrery.dev/ttl=8h,app.kubernetes.io/managed-by=orrery
        service.beta.kubernetes.io/aws-load-balancer-type: nlb
      labels: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}
      name: traefik
      namespace: traefik
    spec:
      externalTrafficPolicy: Local
      loadBalancerSourceRanges: [203.0.113.0/24]
      ports: [{name: web, port: 80, targetPort: web}, {name: websecure, port: 443, targetPort: websecure}]
      selector: {app.kubernetes.io/managed-by: orrery, app.kubernetes.io/name: traefik}
      type: LoadBalancer
- orrery:eks:EksCluster$aws:ecr/repository:Repository::cluster-image-driver:
    encryptionConfigurations: [{encryptionType: AES256}]
    forceDelete: true
    imageScanningConfiguration: {scanOnPush: true}
    imageTagMutability: MUTABLE
    name: orrery/driver

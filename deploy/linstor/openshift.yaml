# For OpenShift clusters that run DRBD. Their nodes have no kernel headers, so Piraeus cannot build the module until
# these are copied from the release's Driver Toolkit. Apply this file before the others.
apiVersion: piraeus.io/v1
kind: LinstorSatelliteConfiguration
metadata:
  name: driver-toolkit
spec:
  podTemplate:
    spec:
      initContainers:
        - name: kernel-headers
          # Edit, and again before each upgrade of OpenShift: oc adm release info --image-for=driver-toolkit
          image: driver-toolkit
          command: [cp, -a, /usr/src/kernels, /headers/]
          securityContext: {privileged: true}
          volumeMounts:
            - {name: usr-src, mountPath: /headers}
        # Piraeus' own container, which must come second.
        - name: drbd-module-loader
          securityContext: {privileged: true}
      volumes:
        - name: usr-src
          hostPath: {$patch: delete}
          emptyDir: {}

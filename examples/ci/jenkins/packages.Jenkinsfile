// For tests that use the Python, npm or Maven package. Keep the stage for your language. The
// package's files are in vendor/ (docs/install.md#packages). The agent needs Linux and
// your language's tools, and Jenkins needs the JUnit plugin. Tests with postgres or migrate also
// need PostgreSQL on the agent: apt-get install postgresql.
pipeline {
  agent any
  // A pull request gets quick searches. A branch gets the full search, also every night.
  triggers {
    cron(env.CHANGE_ID ? '' : 'H 2 * * *')
  }
  environment {
    HOLDFAST_QUICK = "${env.CHANGE_ID ? 1 : 0}"
  }
  stages {
    stage('holdfast-python') {
      steps {
        sh '''
          python3 -m venv venv
          venv/bin/pip install ./vendor/holdfast-*.whl -r requirements.txt
          venv/bin/pytest --junitxml junit.xml -o junit_logging=system-out
        '''
      }
    }
    stage('holdfast-node') {
      steps {
        sh '''
          npm ci # package.json has "holdfast": "file:vendor/holdfast-VERSION.tgz"
          node --test --test-reporter spec --test-reporter-destination stdout --test-reporter junit --test-reporter-destination junit.xml
        '''
      }
    }
    stage('holdfast-java') {
      steps {
        sh '''
          mvn -B -q install:install-file -Dfile="$(ls vendor/holdfast-*.jar)" -DpomFile="$(ls vendor/holdfast-*.pom)"
          mvn -B test
        '''
      }
    }
  }
  post {
    always {
      junit testResults: 'junit.xml, target/surefire-reports/TEST-*.xml', allowEmptyResults: true
      archiveArtifacts artifacts: 'holdfast-reports/**', allowEmptyArchive: true
    }
  }
}
